package dev.pinfold.backup.targets;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// Supplies current AWS credentials. Only the [default chain][#defaultChain] contacts a metadata
/// service or STS.
///
/// Thread-safe.
public final class AwsCredentialSource implements AwsCredentialsProvider, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AwsCredentialSource.class.getName());
  private static final Duration READ_INTERVAL = Duration.ofSeconds(1);
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final String PROFILE = "default";

  private final @Nullable Path file;
  private AwsCredentialsProvider provider;

  /// The content from which the provider was created.
  private byte[] content;

  private long readNanos = System.nanoTime();
  private boolean invalid;

  private AwsCredentialSource(
      @Nullable Path file, byte[] content, AwsCredentialsProvider provider) {
    this.file = file;
    this.content = content;
    this.provider = provider;
  }

  /// Uses the AWS SDK's default provider chain, which includes web identity, container and instance
  /// roles. It searches for credentials when they are first needed, and renews them before they
  /// expire.
  public static AwsCredentialSource defaultChain() {
    return new AwsCredentialSource(null, new byte[0], DefaultCredentialsProvider.builder().build());
  }

  /// Uses the `default` profile of a credentials file, which is read again at most once a second.
  /// While the file is missing or invalid, as it can be during a rotation, the last valid
  /// credentials stay in use.
  ///
  /// @param file null for the variables `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`
  /// @throws ProblemException `backup_credentials`
  public static AwsCredentialSource of(@Nullable Path file) {
    if (file != null) {
      byte[] content = read(file);
      return new AwsCredentialSource(file, content, parse(file, content));
    }
    AwsCredentialsProvider variables = EnvironmentVariableCredentialsProvider.create();
    try {
      variables.resolveCredentials();
    } catch (SdkException _) {
      throw unusable(
          "AWS credentials are missing: specify a credentials file, set AWS_ACCESS_KEY_ID"
              + " and AWS_SECRET_ACCESS_KEY, or enable default-credentials to use a role");
    }
    return new AwsCredentialSource(null, new byte[0], variables);
  }

  private static byte[] read(Path file) {
    try {
      return TextFile.readUtf8(file, FILE_BYTES_MAX);
    } catch (TextFile.InvalidTextException e) {
      throw unusable(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw unusable(file + " cannot be read (" + e.getClass().getSimpleName() + ")");
    }
  }

  private static AwsCredentialsProvider parse(Path file, byte[] content) {
    try {
      ProfileFile profiles =
          ProfileFile.builder()
              .type(ProfileFile.Type.CREDENTIALS)
              .content(new ByteArrayInputStream(content))
              .build();
      if (profiles.profile(PROFILE).orElseThrow().property(ProfileProperty.ROLE_ARN).isEmpty()) {
        AwsCredentialsProvider provider =
            ProfileCredentialsProvider.builder().profileName(PROFILE).profileFile(profiles).build();
        provider.resolveCredentials();
        return provider;
      }
    } catch (RuntimeException _) {
      // Omit the cause, which may quote secrets from the file.
      throw unusable(
          file
              + " must have the lines [default], aws_access_key_id = ... and"
              + " aws_secret_access_key = ...");
    }
    // To assume a role, the SDK may query the instance metadata service.
    throw unusable(file + " names a role: enable default-credentials instead of naming a file");
  }

  private static ProblemException unusable(String reason) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.BACKUP_CREDENTIALS, reason));
  }

  @Override
  public AwsCredentials resolveCredentials() {
    return current().resolveCredentials();
  }

  private synchronized AwsCredentialsProvider current() {
    if (file != null && System.nanoTime() - readNanos >= READ_INTERVAL.toNanos()) {
      readNanos = System.nanoTime();
      try {
        // Compare the content, because a renamed file keeps its modification time.
        byte[] now = read(file);
        if (!Arrays.equals(now, content)) {
          provider = parse(file, now);
          content = now;
          LOG.log(System.Logger.Level.INFO, "using the new credentials in " + file);
        }
        invalid = false;
      } catch (ProblemException e) {
        if (!invalid) {
          LOG.log(
              System.Logger.Level.WARNING,
              "keeping the previous credentials: " + e.problem().message());
        }
        invalid = true;
      }
    }
    return provider;
  }

  @Override
  public synchronized void close() {
    if (provider instanceof SdkAutoCloseable closeable) {
      closeable.close();
    }
  }
}
