package dev.pinfold.feeds.bigquery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.Warehouse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Responses that BigQuery gives but its emulator does not, replayed on the loopback address.
class BigQueryJobsTest {
  private final Queue<String> responses = new ConcurrentLinkedQueue<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<String> bodies = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      requests.add(exchange.getRequestURI().toString().replace("/bigquery/v2/projects/p", ""));
      String body = responses.remove();
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(
          body.startsWith("{\"error\"") ? Integer.parseInt(body.replaceAll("\\D", "")) : 200, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private Warehouse connect(String key) throws IOException {
    URI url =
        URI.create("bigquery://p/d?endpoint=http://127.0.0.1:" + server.getAddress().getPort());
    return new BigQueryDriver().connect(new Remote(url, null, key, null), Row.Kind.PINS, false);
  }

  private void job(String status) {
    responses.add(
        "{\"jobReference\": {\"jobId\": \"j\", \"location\": \"EU\"}, \"status\": {"
            + status
            + "}}");
  }

  @Test
  void aJobIsPolledInItsLocationAndAllPagesAreRead() throws IOException {
    job("\"state\": \"PENDING\"");
    job("\"state\": \"RUNNING\"");
    job("\"state\": \"DONE\"");
    responses.add(
        """
        {"jobComplete": true, "pageToken": "more",
         "rows": [{"f": [{"v": "a"}, {"v": "1"}, {"v": "-9223372036854775807"}]}]}""");
    responses.add(
        """
        {"jobComplete": true, "rows": [{"f": [{"v": "b"}, {"v": "2"}, {"v": "3"}]}]}""");
    List<String> found = new ArrayList<>();
    connect(null).digests("t", (key, stamp, digest) -> found.add(key + " " + stamp + " " + digest));
    assertEquals(List.of("a 1 -9223372036854775807", "b 2 3"), found);
    assertEquals("/jobs/j?location=EU", requests.get(2));
    assertEquals("/queries/j?location=EU&maxResults=20000&pageToken=more", requests.getLast());
  }

  @Test
  void aJobThatFailsLaterIsAFailure() {
    job("\"state\": \"RUNNING\"");
    job("\"state\": \"DONE\", \"errorResult\": {\"message\": \"Quota exceeded\"}");
    assertEquals(
        "a BigQuery job failed: Quota exceeded",
        assertThrows(IOException.class, () -> connect(null).replace("a", "b")).getMessage());
  }

  @Test
  void aDeniedTableIsNotTakenForAMissingOne() {
    responses.add("{\"error\": {\"code\": 403, \"message\": \"Access Denied\"}}");
    assertEquals(
        "BigQuery returned HTTP 403: Access Denied",
        assertThrows(IOException.class, () -> connect(null).origin("t")).getMessage());
  }

  @Test
  void aWrongKeyIsRejectedWithoutARequest() {
    IOException failure = assertThrows(IOException.class, () -> connect("hush"));
    assertTrue(failure.getMessage().startsWith("the secret file is not a service account key"));
    assertEquals(List.of(), requests);
  }

  @Test
  void replace_temporaryErrors_runsOneTransactionInOneJob() throws IOException {
    responses.add("{\"error\": {\"code\": 503}}");
    responses.add("{\"error\": {\"code\": 409}}");
    responses.add("{\"location\": \"EU\"}");
    responses.add("{\"error\": {\"code\": 500}}");
    job("\"state\": \"DONE\"");
    connect(null).replace("a", "b");
    assertEquals(bodies.get(0), bodies.get(1));
    assertTrue(bodies.getFirst().contains("BEGIN TRANSACTION"));
    String id = bodies.getFirst().replaceAll("(?s).*\"jobId\":\"([^\"]+).*", "$1");
    assertEquals("/jobs/" + id + "?location=EU", requests.getLast());
  }
}
