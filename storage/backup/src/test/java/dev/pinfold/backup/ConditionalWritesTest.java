package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Object stores that reject, ignore or fail conditional uploads, simulated on the loopback
/// address.
class ConditionalWritesTest {
  private final Map<String, byte[]> objects = new ConcurrentHashMap<>();
  private HttpServer store;

  /// @param status the response to a conditional upload; 200 if the store ignores the condition
  @ParameterizedTest
  @CsvSource({
    "501, NotImplemented,  A header implies functionality that is not implemented, backup_target_unsuitable",
    "400, InvalidArgument, Unsupported header If-None-Match, backup_target_unsuitable",
    "200, ,                , backup_target_unsuitable",
    "400, InvalidToken,    The provided token is malformed, backup_unreachable",
  })
  void aStoreIsRefusedBeforeItHoldsAnything(
      int status, String error, String message, String problem, @TempDir Path directory)
      throws IOException {
    String refusal = "<Error><Code>" + error + "</Code><Message>" + message + "</Message></Error>";
    try (Archive archive = open(directory, exchange -> serve(exchange, status, refusal))) {
      assertEquals(
          problem,
          assertThrows(ProblemException.class, () -> archive.claim("id")).problem().code());
      assertEquals(Map.of(), objects);
    }
  }

  private Archive open(Path directory, HttpHandler handler) throws IOException {
    store = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    store.createContext("/", handler);
    store.start();
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id = a\naws_secret_access_key = b\n");
    URI endpoint = URI.create("http://127.0.0.1:" + store.getAddress().getPort());
    return new Archive(
        new S3Target(new Bucket("pins", "", endpoint, "us-east-1", null, credentials)), null);
  }

  @AfterEach
  void stop() {
    store.stop(0);
  }

  /// @param first the status of the first upload, which is stored unless it is a conflict
  @ParameterizedTest
  @CsvSource({"409, 200", "500, 412"})
  void takeLease_uploadIsRepeated_succeeds(int first, int second, @TempDir Path directory)
      throws IOException {
    Queue<Integer> statuses = new ConcurrentLinkedQueue<>(List.of(first, second));
    HttpHandler handler =
        exchange -> {
          if (exchange.getRequestMethod().equals("PUT")) {
            int status = statuses.remove();
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (status != 409) {
              objects.putIfAbsent(exchange.getRequestURI().getPath(), body);
            }
            respond(exchange, status, new byte[0]);
          } else {
            serve(exchange, 200, "");
          }
        };
    try (Archive archive = open(directory, handler)) {
      Lease lease = new Lease(archive, "writer", Duration.ofMinutes(1), InstantSource.system());
      lease.take(() -> {});
      assertEquals("writer", lease.current().holder());
      assertEquals(List.of(), List.copyOf(statuses));
    }
  }

  private void serve(HttpExchange exchange, int status, String refusal) throws IOException {
    String path = exchange.getRequestURI().getPath();
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (exchange.getRequestURI().toString().contains("list-type")) {
      String listing =
          objects.keySet().stream()
              .map(
                  key ->
                      "<Contents><Key>"
                          + key.substring("/pins/".length())
                          + "</Key><Size>1</Size></Contents>")
              .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"));
      respond(exchange, 200, listing.getBytes(UTF_8));
    } else if (exchange.getRequestMethod().equals("GET")) {
      byte[] missing = "<Error><Code>NoSuchKey</Code></Error>".getBytes(UTF_8);
      respond(exchange, objects.containsKey(path) ? 200 : 404, objects.getOrDefault(path, missing));
    } else if (exchange.getRequestMethod().equals("POST")) {
      String deletion = new String(body, UTF_8);
      objects.keySet().removeIf(key -> deletion.contains(key.substring("/pins/".length())));
      respond(exchange, 200, "<DeleteResult/>".getBytes(UTF_8));
    } else if (status != 200 && exchange.getRequestHeaders().containsKey("If-None-Match")) {
      respond(exchange, status, refusal.getBytes(UTF_8));
    } else {
      objects.put(path, body);
      respond(exchange, 200, new byte[0]);
    }
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
