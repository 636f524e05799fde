package dev.pinfold.http.uploads;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.Services;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements tus 1.0 with the extensions for creation, expiration and termination.
///
/// A client takes an offset that equals the length for success. That offset is therefore sent only
/// together with the CID.
final class TusResource {

  static final String RESUMABLE = "Tus-Resumable";

  private static final String VERSION = "1.0.0";
  private static final String OFFSET = "Upload-Offset";
  private static final String LENGTH = "Upload-Length";
  private static final String RESUME_KEY = "Pinfold-Resume-Key";
  private static final String BODY_TYPE = "application/offset+octet-stream";
  private static final Pattern SECRET = Pattern.compile("(" + UploadSecrets.ID + ")-[0-9a-f]{32}");
  private static final DateTimeFormatter HTTP_DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  /// Maps the headers of the other extensions to their names.
  private static final Map<String, String> UNSUPPORTED =
      Map.of(
          "Upload-Concat", "concatenation",
          "Upload-Defer-Length", "creation-defer-length",
          "Upload-Checksum", "checksum");

  /// How long a request waits for a background task. The last `PATCH` waits without a limit.
  private static final Duration WAIT = Duration.ofSeconds(20);

  private static final Duration UNLIMITED = UploadRecord.LIFETIME;
  private static final Duration POLL = Duration.ofMillis(200);

  /// The interval at which a long `PATCH` checks its token and extends the expiry.
  private static final Duration RECHECK = Duration.ofSeconds(5);

  private final Services services;
  private final ResumableUploads uploads;
  private final UploadLinks links;

  TusResource(Services services, ResumableUploads uploads, UploadLinks links) {
    this.services = services;
    this.uploads = uploads;
    this.links = links;
  }

  /// Responds to `OPTIONS`.
  void describe(Exchange exchange, long bytesMax) {
    exchange.setHeader(RESUMABLE, VERSION);
    exchange.setHeader("Tus-Version", VERSION);
    exchange.setHeader("Tus-Extension", "creation,expiration,termination");
    exchange.setHeader("Tus-Max-Size", Long.toString(Math.min(bytesMax, uploads.lengthMax())));
    if (links.needsAffinity()) {
      exchange.setHeader("Pinfold-Affinity", "required");
    }
    exchange.empty(204);
  }

  /// Returns whether a `POST` is a tus creation, and not a form.
  static boolean isCreation(Exchange exchange) {
    boolean creation = exchange.header(RESUMABLE) != null || exchange.header(LENGTH) != null;
    if (creation) {
      checkVersion(exchange);
    }
    return creation;
  }

  private static void checkVersion(Exchange exchange) {
    exchange.setHeader(RESUMABLE, VERSION);
    if (!VERSION.equals(exchange.header(RESUMABLE))) {
      throw Failure.of(
              412, ErrorCodes.TUS_VERSION_UNSUPPORTED, "The header Tus-Resumable must be 1.0.0.")
          .header("Tus-Version", VERSION)
          .raise();
    }
    for (Map.Entry<String, String> extension : UNSUPPORTED.entrySet()) {
      if (exchange.header(extension.getKey()) != null) {
        throw Failure.of(
                400,
                ErrorCodes.TUS_EXTENSION_UNSUPPORTED,
                "The server does not support this extension of tus. Send the file as one upload"
                    + " with its length, and without a checksum.")
            .with("extension", extension.getValue())
            .with("header", extension.getKey())
            .raise();
      }
    }
  }

  private static long number(Exchange exchange, String header) {
    String text = exchange.header(header);
    if (text == null || !text.matches("\\d{1,18}")) {
      throw UploadErrors.invalidHeader(header, "a number of bytes");
    }
    return Long.parseLong(text);
  }

  /// Creates an upload, or finds the unfinished one that has the same resume key.
  ///
  /// @param base the URL of uploads relative to the request, so that a proxy's prefix stays
  /// @param created runs once the upload exists
  void create(
      Exchange exchange,
      String id,
      UploadGrant grant,
      long bytesMax,
      String base,
      Runnable created) {
    long length = number(exchange, LENGTH);
    if (length > bytesMax) {
      throw UploadErrors.tooLarge("bytes for this URL (bytes_max)", bytesMax);
    }
    String metadata = Objects.requireNonNullElse(exchange.header(UploadMetadata.HEADER), "");
    UploadMetadata.validate(metadata);
    String given = exchange.header(RESUME_KEY);
    if (given != null && !given.matches("[!-~]{32,128}")) {
      throw UploadErrors.invalidHeader(RESUME_KEY, "32 to 128 ASCII characters");
    }
    String key = given == null ? UploadSecrets.random() : given;
    UnaryOperator<String> hashes = upload -> UploadSecrets.hash(UploadSecrets.derive(upload, key));
    UploadRecord record =
        given == null ? null : uploads.findResumable(grant, length, metadata, hashes);
    if (record == null) {
      record = uploads.create(id, grant, hashes.apply(id), length, metadata);
    }
    created.run();
    if (length == 0) {
      // Clients send no PATCH for an empty file.
      try {
        record = finish(exchange, record, UNLIMITED);
      } catch (RuntimeException e) {
        uploads.terminate(record);
        throw e;
      }
    }
    exchange.setHeader("Location", base + UploadSecrets.derive(record.id(), key));
    respond(exchange, 201, record, 0);
  }

  private UploadRecord authorize(Exchange exchange) {
    exchange.setHeader("Cache-Control", "no-store");
    String secret = exchange.path("secret");
    Matcher parts = SECRET.matcher(secret);
    if (!parts.matches()) {
      throw UploadErrors.notFound();
    }
    UploadRecord record = uploads.require(parts.group(1), UploadSecrets.hash(secret));
    exchange.actAs(record.grant()::principal);
    return record;
  }

  /// Clients resume a finished upload when a user sends the same file again. After 410, they start
  /// a new one.
  private UploadRecord requirePinned(UploadRecord record) {
    if (record.state() instanceof UploadRecord.Complete(List<Root> roots)) {
      Cid removed = UploadCompletion.firstUnrequested(services, record, roots);
      if (removed != null) {
        throw UploadErrors.unpinned(removed);
      }
    }
    return record;
  }

  private UploadRecord reread(UploadRecord record) {
    return uploads.require(record.id(), record.secret());
  }

  /// Handles `GET` and `HEAD`.
  void get(Exchange exchange) {
    exchange.setHeader(RESUMABLE, VERSION);
    if (exchange.header(RESUMABLE) != null) {
      checkVersion(exchange);
    }
    UploadRecord record = locate(exchange, authorize(exchange));
    long offset = offset(record);
    if (exchange.method().equals("GET")) {
      if (record.isOpen() && offset == record.length()) {
        record = finish(exchange, record, WAIT);
      }
      exchange.json(status(record, offset));
      return;
    }
    if (offset == record.length()) {
      record = finish(exchange, record, WAIT);
    }
    exchange.setHeader(LENGTH, Long.toString(record.length()));
    if (!record.metadata().isEmpty()) {
      exchange.setHeader(UploadMetadata.HEADER, record.metadata());
    }
    respond(exchange, 200, record, offset);
  }

  private long offset(UploadRecord record) {
    return record.isOpen() ? uploads.localState(record).offset() : record.length();
  }

  private byte[] status(UploadRecord record, long offset) {
    return Json.document(json -> {
      json.beginObject()
          .number("offset", offset)
          .number("length", record.length())
          .text("expires_at", Rfc3339.format(record.expires()));
      switch (record.state()) {
        case UploadRecord.Complete(List<Root> roots) ->
            links.writeRoots(services, record.grant(), roots, json.text("state", "complete"));
        case UploadRecord.Failed(Failure failure) ->
            UploadRecord.write(failure, json.text("state", "failed"));
        default -> json.text("state", "receiving");
      }
      json.endObject();
    });
  }

  /// Handles `POST`, with which a client replaces a method that its environment lacks.
  void override(Exchange exchange) {
    exchange.setHeader(RESUMABLE, VERSION);
    switch (String.valueOf(exchange.header("X-HTTP-Method-Override"))) {
      case "PATCH" -> patch(exchange);
      case "DELETE" -> delete(exchange);
      default -> throw UploadErrors.invalidHeader("X-HTTP-Method-Override", "PATCH or DELETE");
    }
  }

  void patch(Exchange exchange) {
    checkVersion(exchange);
    UploadRecord record = authorize(exchange);
    if (!BODY_TYPE.equalsIgnoreCase(exchange.header("Content-Type"))) {
      throw Failure.of(
              415,
              ErrorCodes.UNSUPPORTED_MEDIA_TYPE,
              "The Content-Type of a PATCH must be application/offset+octet-stream.")
          .raise();
    }
    long offset = number(exchange, OFFSET);
    record = locate(exchange, record);
    long current = offset(record);
    if (offset != current) {
      throw UploadErrors.wrongOffset(current);
    }
    if (exchange.header("Content-Length") != null
        && number(exchange, "Content-Length") > record.length() - offset) {
      throw beyondLength(record);
    }
    if (record.isOpen()) {
      offset = receive(exchange, record, offset);
    }
    respond(
        exchange,
        204,
        offset == record.length() ? finish(exchange, record, UNLIMITED) : reread(record),
        offset);
  }

  /// Appends the body, and returns the offset after it. The bytes are synced even if it fails.
  private long receive(Exchange exchange, UploadRecord record, long start) {
    record.grant().requireOwner(services.owners()).checkMayWrite();
    exchange.hold(PartFile.BUFFER_BYTES);
    byte[] buffer = new byte[PartFile.BUFFER_BYTES];
    InputStream body = exchange.body();
    LocalUpload upload = uploads.localState(record);
    Object writer = upload.acquire(start);
    long offset = start;
    Instant checked = services.clock().instant();
    try {
      uploads.storeEarly(record, start);
      for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
        if (services.clock().instant().isAfter(checked.plus(RECHECK))) {
          checked = services.clock().instant();
          if (!uploads.touch(reread(record)).part().equals(record.part())) {
            throw UploadErrors.pending("another server has taken over the upload");
          }
        }
        int fitting = (int) Math.min(count, record.length() - offset);
        upload.append(writer, buffer, fitting);
        offset += fitting;
        if (fitting < count) {
          throw beyondLength(record);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      upload.release(writer);
    }
    // If another request has replaced this writer, it has synced these bytes first.
    return offset;
  }

  private static FailureException beyondLength(UploadRecord record) {
    return UploadErrors.tooLarge("bytes in this upload (Upload-Length)", record.length());
  }

  void delete(Exchange exchange) {
    checkVersion(exchange);
    uploads.terminate(authorize(exchange));
    exchange.empty(204);
  }

  /// Returns the record once the upload has ended or its file is on this server.
  private UploadRecord locate(Exchange exchange, UploadRecord record) {
    if (!record.isOpen()) {
      return requirePinned(record);
    }
    if (uploads.isHere(record)) {
      return uploads.touch(record);
    }
    await(exchange, uploads.takeOver(record), WAIT, "the received bytes are being copied");
    UploadRecord current = reread(record);
    if (current.isOpen() && !uploads.isHere(current)) {
      throw UploadErrors.pending("another server has taken over the upload");
    }
    return current;
  }

  /// Returns the record once an upload that has all its bytes is complete or has failed.
  private UploadRecord finish(Exchange exchange, UploadRecord record, Duration timeout) {
    if (!record.isOpen()) {
      return record;
    }
    String reason = "the content is being stored and pinned";
    await(exchange, uploads.complete(record), timeout, reason);
    UploadRecord current = reread(record);
    if (current.isOpen()) {
      throw UploadErrors.pending(reason);
    }
    return current;
  }

  private static void await(Exchange exchange, Future<?> task, Duration timeout, String reason) {
    exchange.waits();
    long start = System.nanoTime();
    while (true) {
      try {
        task.get(POLL.toNanos(), TimeUnit.NANOSECONDS);
        return;
      } catch (TimeoutException _) {
        if (System.nanoTime() - start > timeout.toNanos() || exchange.clientGone()) {
          throw UploadErrors.pending(reason);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw UploadErrors.pending(reason);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException cause
            ? cause
            : new IllegalStateException("a task of a resumable upload failed", e);
      }
    }
  }

  private static void respond(Exchange exchange, int status, UploadRecord record, long offset) {
    if (record.state() instanceof UploadRecord.Failed(Failure failure)) {
      throw failure.raise();
    }
    if (record.state() instanceof UploadRecord.Complete(List<Root> roots)) {
      exchange.setHeader("Pinfold-Cid", roots.getFirst().cid().toString());
    }
    exchange.setHeader(OFFSET, Long.toString(offset));
    exchange.setHeader("Upload-Expires", HTTP_DATE.format(record.expires()));
    exchange.empty(status);
  }
}
