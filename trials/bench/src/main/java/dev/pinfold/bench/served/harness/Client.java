package dev.pinfold.bench.served.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A connection to one API. Like a real client, it retries on the next server if its server fails
/// or responds with 503.
///
/// Not thread-safe.
public final class Client implements AutoCloseable {

  public static final JsonMapper JSON = new JsonMapper();

  private static final Duration RETRY_FOR = Duration.ofMinutes(2);
  private static final Duration BACKOFF = Duration.ofMillis(100);

  /// A response with the status 503.
  public static final class RejectedException extends IOException {
    private static final long serialVersionUID = 1L;

    RejectedException(String body) {
      super("the server is unavailable: " + body);
    }
  }

  private final int[] ports;
  private boolean retriesRejections = true;
  private int current;
  private @Nullable RawHttp http;
  private int retries;

  private Client(List<ServerProcess> servers, ToIntFunction<ServerProcess> port) {
    this(servers.stream().mapToInt(port).toArray());
  }

  private Client(int[] ports) {
    this.ports = ports;
    this.current = ThreadLocalRandom.current().nextInt(ports.length);
  }

  public static Client of(int[] ports) {
    return new Client(ports.clone());
  }

  public static Client admin(List<ServerProcess> servers) {
    return new Client(servers, ServerProcess::adminPort);
  }

  public static Client cluster(List<ServerProcess> servers) {
    return new Client(servers, ServerProcess::clusterPort);
  }

  public static Client pinning(List<ServerProcess> servers) {
    return new Client(servers, ServerProcess::pinningPort);
  }

  /// Makes this client throw a [RejectedException] instead of retrying after a 503.
  public void reportRejections() {
    retriesRejections = false;
  }

  /// Sends a request without credentials, and returns the body of its successful response.
  public String call(String method, String path, String body)
      throws IOException, InterruptedException {
    return send(RawHttp.request(method, path, "", body)).orThrow();
  }

  public JsonNode get(String path) throws IOException, InterruptedException {
    return JSON.readTree(call("GET", path, ""));
  }

  /// Returns the first response that is not 503.
  public RawHttp.Answer send(byte[] request) throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (retries = 0; ; retries++) {
      try {
        if (http == null) {
          http = new RawHttp(ports[current]);
        }
        RawHttp.Answer answer = http.ask(request);
        if (answer.status() == 503) {
          throw new RejectedException(answer.body());
        }
        return answer;
      } catch (IOException e) {
        if (e instanceof RejectedException && !retriesRejections) {
          throw e;
        }
        close();
        if (System.nanoTime() - start > RETRY_FOR.toNanos()) {
          throw e;
        }
        current = (current + 1) % ports.length;
        Thread.sleep(BACKOFF);
      }
    }
  }

  /// Returns whether the last request was sent more than once.
  public boolean wasRetried() {
    return retries > 0;
  }

  @Override
  public void close() throws IOException {
    RawHttp open = http;
    http = null;
    if (open != null) {
      open.close();
    }
  }
}
