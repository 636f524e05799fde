package dev.pinfold.backup.targets;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/// Stores objects in an S3 bucket. [#putIfAbsent] requires a store that supports `If-None-Match` on
/// uploads.
public final class S3Target implements Target {

  private static final System.Logger LOG = System.getLogger(S3Target.class.getName());
  private static final int CONFLICT_RETRIES = 4;
  private static final Duration CONFLICT_BACKOFF = Duration.ofMillis(50);
  private static final Duration CONNECT = Duration.ofSeconds(5);
  private static final Duration SILENCE = Duration.ofSeconds(30);

  /// The timeout for a call including its retries. It is enough for a chunk at 30 kB per second.
  private static final Duration CALL = Duration.ofMinutes(5);

  private static final int DELETED_AT_ONCE = 1_000;
  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final int CONFLICT = 409;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_IMPLEMENTED = 501;

  /// Matches the error code or message of a store that rejects a conditional upload with HTTP 400.
  private static final Pattern UNSUPPORTED =
      Pattern.compile("(?i)NotImplemented|If-None-Match|condition");

  private final Bucket bucket;
  private final S3Client client;
  private final AtomicBoolean versioningReported = new AtomicBoolean();

  /// Creates a client without connecting to the store. It connects only to its endpoint, and never
  /// asks a cloud metadata service for credentials.
  ///
  /// @throws ProblemException `backup_credentials`, `unusable_tls_files`
  public S3Target(Bucket bucket) {
    this(bucket, AwsCredentialSource.of(bucket.credentials()));
  }

  /// Creates a client without connecting to the store.
  ///
  /// @param credentials used instead of those of the bucket, and closed with this target
  /// @throws ProblemException `unusable_tls_files`
  public S3Target(Bucket bucket, AwsCredentialSource credentials) {
    this.bucket = bucket;
    var http = UrlConnectionHttpClient.builder().connectionTimeout(CONNECT).socketTimeout(SILENCE);
    Path authorities = bucket.authorities();
    if (authorities != null) {
      http.tlsTrustManagersProvider(() -> PemContext.trusted(authorities));
    }
    var builder =
        S3Client.builder()
            .httpClientBuilder(http)
            .region(Region.of(bucket.region()))
            .defaultsMode(DefaultsMode.STANDARD)
            .credentialsProvider(credentials)
            .overrideConfiguration(calls -> calls.apiCallTimeout(CALL))
            // Content-MD5 is the checksum that all stores support.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .addPlugin(LegacyMd5Plugin.create())
            .serviceConfiguration(
                s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false));
    if (bucket.endpoint() != null) {
      builder.endpointOverride(bucket.endpoint()).forcePathStyle(true);
    }
    this.client = builder.build();
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    put(name, bytes, bytes.length);
  }

  @Override
  public void put(String name, byte[] buffer, int length) throws IOException {
    try {
      put(name, buffer, length, null);
    } catch (SdkException e) {
      throw failed(e);
    }
  }

  private void put(String name, byte[] bytes, int length, @Nullable String ifNoneMatch)
      throws IOException {
    ContentStreamProvider content = () -> new ByteArrayInputStream(bytes, 0, length);
    String md5 = Md5Utils.md5AsBase64(content.newStream());
    PutObjectResponse response =
        client.putObject(
            put ->
                put.bucket(bucket.name())
                    .key(bucket.prefix() + name)
                    .contentMD5(md5)
                    .ifNoneMatch(ifNoneMatch),
            RequestBody.fromContentProvider(content, length, "application/octet-stream"));
    // A bucket with suspended versioning returns the ID "null".
    boolean versioned = response.versionId() != null && !response.versionId().equals("null");
    if (versioned && !versioningReported.getAndSet(true) && isVersioned(name)) {
      LOG.log(
          System.Logger.Level.WARNING,
          location()
              + " has versioning enabled, so deleted objects keep using space unless a lifecycle rule"
              + " removes noncurrent versions and expired delete markers; see docs/operations/backups.md");
    }
  }

  /// Some stores without versioning return a version ID for an upload, but not for a read.
  private boolean isVersioned(String name) {
    try {
      return client
              .headObject(head -> head.bucket(bucket.name()).key(bucket.prefix() + name))
              .versionId()
          != null;
    } catch (SdkException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot check the versioning of " + location(), e);
      versioningReported.set(false);
      return false;
    }
  }

  /// @throws ProblemException `backup_target_unsuitable` if the store rejects the condition
  @Override
  public boolean putIfAbsent(String name, byte[] bytes) throws IOException {
    try {
      putConditionally(name, bytes);
      return true;
    } catch (SdkException e) {
      if (e instanceof S3Exception refusal && refusal.statusCode() == PRECONDITION_FAILED) {
        return false;
      }
      if (e instanceof S3Exception refusal && rejectsConditions(refusal)) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.BACKUP_TARGET_UNSUITABLE,
                location()
                    + " rejects If-None-Match with HTTP "
                    + refusal.statusCode()
                    + ", so it cannot prevent concurrent writers: use a store with conditional writes"),
            e);
      }
      throw failed(e);
    }
  }

  /// Retries after HTTP 409, which reports a concurrent operation and not an existing object.
  private void putConditionally(String name, byte[] bytes) throws IOException {
    for (int retries = 0; ; retries++) {
      try {
        put(name, bytes, bytes.length, "*");
        return;
      } catch (S3Exception e) {
        if (e.statusCode() != CONFLICT || retries == CONFLICT_RETRIES) {
          throw e;
        }
      }
      try {
        Thread.sleep(Backoff.delay(CONFLICT_BACKOFF, CONNECT, retries));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while retrying the upload of " + name);
      }
    }
  }

  private static boolean rejectsConditions(S3Exception refusal) {
    AwsErrorDetails details = refusal.awsErrorDetails();
    return refusal.statusCode() == NOT_IMPLEMENTED
        || (refusal.statusCode() == BAD_REQUEST
            && details != null
            && UNSUPPORTED.matcher(details.errorCode() + " " + details.errorMessage()).find());
  }

  @Override
  public byte @Nullable [] get(String name) throws IOException {
    return download(name, null);
  }

  @Override
  public byte @Nullable [] get(String name, int offset, int length) throws IOException {
    return download(name, "bytes=" + offset + "-" + (offset + length - 1));
  }

  private byte @Nullable [] download(String name, @Nullable String range) throws IOException {
    try {
      // Read the body inside the call, so that a truncated response is retried.
      return client.getObject(
          get -> get.bucket(bucket.name()).key(bucket.prefix() + name).range(range),
          (answer, body) -> {
            if (answer.contentLength() > BYTES_MAX) {
              throw new IOException(name + " is too large to be a backup object");
            }
            byte[] bytes = new byte[answer.contentLength().intValue()];
            try {
              new DataInputStream(body).readFully(bytes);
            } catch (IOException e) {
              throw RetryableException.create("the download of " + name + " was truncated", e);
            }
            return bytes;
          });
    } catch (NoSuchKeyException _) {
      return null;
    } catch (SdkException e) {
      if (e instanceof S3Exception refusal && refusal.statusCode() == RANGE_NOT_SATISFIABLE) {
        return new byte[0];
      }
      throw failed(e);
    }
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    try {
      client
          .listObjectsV2Paginator(
              list -> list.bucket(bucket.name()).prefix(bucket.prefix() + folder + "/"))
          .contents()
          .forEach(
              object -> sizes.put(object.key().substring(bucket.prefix().length()), object.size()));
    } catch (SdkException e) {
      throw failed(e);
    }
    return sizes;
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (int from = 0; from < names.size(); from += DELETED_AT_ONCE) {
      List<ObjectIdentifier> objects =
          names.subList(from, Math.min(names.size(), from + DELETED_AT_ONCE)).stream()
              .map(name -> ObjectIdentifier.builder().key(bucket.prefix() + name).build())
              .toList();
      try {
        List<S3Error> errors =
            client
                .deleteObjects(delete ->
                    delete.bucket(bucket.name()).delete(all -> all.objects(objects).quiet(true)))
                .errors();
        if (!errors.isEmpty()) {
          throw new IOException(
              errors.getFirst().key() + " was not deleted: " + errors.getFirst().message());
        }
      } catch (SdkException e) {
        throw failed(e);
      }
    }
  }

  /// Converts an error and omits request ids, so that repeated failures have the same message.
  private IOException failed(SdkException e) {
    if (e instanceof S3Exception refusal && refusal.awsErrorDetails() != null) {
      Optional<String> region =
          refusal
              .awsErrorDetails()
              .sdkHttpResponse()
              .firstMatchingHeader("x-amz-bucket-region")
              .filter(name -> !name.equals(bucket.region()));
      return new IOException(
          "the object store returned HTTP "
              + refusal.statusCode()
              + ": "
              + Objects.requireNonNullElse(refusal.awsErrorDetails().errorMessage(), "no message")
              + region
                  .map(name -> "; set s3.region to the region of the bucket, " + name)
                  .orElse(""),
          e);
    }
    return new IOException(e.rawMessage(), e);
  }

  @Override
  public String location() {
    return bucket.toString();
  }

  @Override
  public void close() {
    client.close();
  }
}
