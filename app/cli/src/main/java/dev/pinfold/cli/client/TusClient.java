package dev.pinfold.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a form as a resumable upload (tus 1.0), and resumes it after a broken connection, a
/// failure of the server or the end of an earlier process. Not thread-safe.
public final class TusClient {

  private static final String PATH = "/v1/uploads";
  private static final Duration DELAY_STEP = Duration.ofMillis(250);
  private static final int DELAY_STEPS_MAX = 12;

  /// A connection without traffic for this long is replaced. The server keeps pinning meanwhile.
  private static final Duration IDLE = Duration.ofMinutes(1);

  private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(3);

  /// The errors of uploads that exceed a limit which a plain form does not have.
  private static final Set<String> FORM_ONLY =
      Set.of(ErrorCodes.TOO_MANY_UPLOADS, ErrorCodes.TOO_MANY_ROOTS);

  /// A multipart body that can be read again.
  public interface Form {
    String contentType();

    long length();

    /// Returns a secret that stays the same until the body changes, also in another process.
    String resumeKey();

    /// Reads the body from an offset.
    ///
    /// @throws IOException also from the stream, if the content has changed
    InputStream readFrom(long offset) throws IOException;
  }

  private final ApiClient client;
  private final Interruption interruption;
  private final Duration timeout;
  private final Consumer<String> notes;

  /// @param timeout how long to retry without progress
  /// @param notes receives a message when an upload is interrupted
  public TusClient(
      ApiClient client, Interruption interruption, Duration timeout, Consumer<String> notes) {
    this.client = client;
    this.interruption = interruption;
    this.timeout = timeout;
    this.notes = notes;
  }

  /// Returns the secret from which a form derives its [resume key][Form#resumeKey].
  public static String credential(ApiClient client) {
    return String.valueOf(client.access().authorization());
  }

  /// Uploads a form.
  ///
  /// @param query the parameters of `POST /v1/uploads`, with the question mark
  /// @param hasAffinity whether all requests reach the same server, which servers on CQL require
  /// @return the server's result, or null if the form must be sent in one request instead
  /// @throws IOException if the form cannot be read
  public @Nullable JsonNode upload(String query, Form form, boolean hasAffinity)
      throws IOException {
    Reader<Boolean> resumes =
        response ->
            response.header("Tus-Version") != null
                && (hasAffinity || response.header("Pinfold-Affinity") == null);
    if (!Objects.requireNonNull(send(new Request("OPTIONS", PATH), resumes))) {
      return null;
    }
    String upload = null;
    try {
      upload = create(query, form);
      return transfer(upload, form);
    } catch (IOException | ProblemException e) {
      if (upload != null) {
        terminate(upload, e);
      }
      if (e instanceof ProblemException cause && FORM_ONLY.contains(cause.problem().code())) {
        return null;
      }
      throw e;
    }
  }

  private static Request request(String method, String target) {
    return new Request(method, target).with("Tus-Resumable", "1.0.0");
  }

  private String create(String query, Form form) {
    String type = Base64.getEncoder().encodeToString(form.contentType().getBytes(UTF_8));
    String location =
        send(
            request("POST", PATH + query)
                .with("Upload-Length", Long.toString(form.length()))
                .with("Pinfold-Resume-Key", form.resumeKey())
                .with("Upload-Metadata", "filetype " + type),
            response -> client.checked(response).header("Location"));
    if (location == null) {
      throw new ProblemException(new ErrorResponses(client.access()).otherApi());
    }
    // Only the secret is used, because any of the listed servers can continue the upload.
    return PATH + location.substring(location.lastIndexOf('/'));
  }

  private JsonNode transfer(String upload, Form form) throws IOException {
    long offset = 0;
    long failingNanos = 0;
    int failures = 0;
    while (true) {
      long start = System.nanoTime();
      try {
        JsonNode status = status(upload);
        if (status.path("state").asText().equals("complete")) {
          return status;
        }
        if (status.path("offset").asLong() != offset) {
          offset = status.path("offset").asLong();
          failures = 0;
          failingNanos = 0;
        }
        append(upload, form, offset);
      } catch (ProblemException e) {
        if (!isTemporary(e.problem()) || failingNanos > timeout.toNanos()) {
          throw e;
        }
        // The server is still working on a pending upload, so that time does not count.
        boolean pending = e.problem().code().equals(ErrorCodes.UPLOAD_PENDING);
        if (!pending && failures++ == 0) {
          notes.accept("the upload was interrupted, and will resume: " + e.problem().message());
          start = System.nanoTime();
        }
        pause(
            DELAY_STEP.multipliedBy(
                pending ? DELAY_STEPS_MAX : Math.min(failures, DELAY_STEPS_MAX)));
        failingNanos += pending ? 0 : System.nanoTime() - start;
        client.failOver();
      }
    }
  }

  private static boolean isTemporary(Problem problem) {
    return switch (problem.code()) {
      case ErrorCodes.UPLOAD_OFFSET_MISMATCH -> true;
      case ErrorCodes.UPLOAD_EXPIRED, ErrorCodes.UPLOAD_UNPINNED, ErrorCodes.NO_IPFS_DAEMON ->
          false;
      default -> problem.kind() == Problem.Kind.UNAVAILABLE || problem.kind() == Problem.Kind.BUSY;
    };
  }

  private void pause(Duration delay) {
    try {
      interruption.await(delay);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(Interruption.problem("interrupted"), e);
    }
    interruption.check();
  }

  /// Uses `GET`, because a response to `HEAD` has no error message.
  private JsonNode status(String upload) {
    JsonNode status =
        Objects.requireNonNull(
            send(request("GET", upload), response -> client.readOne(client.checked(response))));
    JsonNode error = status.get("error");
    if (error != null) {
      throw new ErrorResponses(client.access()).of(error.path("status").asInt(), error);
    }
    return status;
  }

  private void append(String upload, Form form, long offset) throws IOException {
    try (ApiClient.PartialBody body = new ApiClient.PartialBody(form.readFrom(offset))) {
      try {
        send(
            request("PATCH", upload)
                .with("Content-Type", "application/offset+octet-stream")
                .with("Upload-Offset", Long.toString(offset))
                .body(body, -1),
            response -> client.checked(response).status());
      } catch (ProblemException e) {
        body.requireWhole();
        throw e;
      }
      body.requireWhole();
    }
  }

  /// Frees the quota of an abandoned upload. If that fails, the upload expires.
  private void terminate(String upload, Exception cause) {
    try (HttpEndpoint endpoint = client.access().endpoint()) {
      endpoint.send(request("DELETE", upload), Deadline.in(TERMINATION_TIMEOUT)).close();
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private interface Reader<T> {
    @Nullable T read(Response response) throws IOException;
  }

  private <T> @Nullable T send(Request request, Reader<T> reader) {
    Access access = client.access();
    try (HttpEndpoint endpoint = access.endpoint();
        ApiClient.Watch _ = ApiClient.Watch.of(interruption, endpoint)) {
      return reader.read(
          endpoint.send(
              request.with("Authorization", access.authorization()), Deadline.idle(IDLE)));
    } catch (IOException e) {
      interruption.check();
      throw ConnectionErrors.of(access, e);
    }
  }
}
