package dev.pinfold.cli.client.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Checks complete and truncated pin listings from a source cluster.
class SourceClusterTest {

  /// What a cluster was asked, and what came of it.
  private record Listed(List<String> request, List<String> pins) {}

  /// Lists a cluster that answers with these bytes, once.
  private static Listed list(String answer) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<List<String>> request =
          CompletableFuture.supplyAsync(() -> answer(server, answer));
      List<String> pins = new ArrayList<>();
      URI base = URI.create("http://127.0.0.1:" + server.getLocalPort());
      new SourceCluster(base, "user:word").pins((cid, pin) -> pins.add(cid + " " + pin));
      return new Listed(request.get(), pins);
    }
  }

  private static List<String> answer(ServerSocket server, String answer) {
    List<String> request = new ArrayList<>();
    try (Socket socket = server.accept();
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
        request.add(line);
      }
      socket.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return request;
  }

  private static String chunked(String body, String trailer) {
    return "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nTrailer: X-Stream-Error\r\n\r\n"
        + Integer.toHexString(body.length())
        + "\r\n"
        + body
        + "\r\n0\r\nX-Stream-Error: "
        + trailer
        + "\r\n\r\n";
  }

  private static String whole(String body) {
    return "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
  }

  @Test
  void listsOfAllVersionsAreRead() throws Exception {
    Listed now = list(chunked("{\"cid\":\"a\",\"name\":\"x\"}\n{\"cid\":\"b\"}\n", ""));
    assertEquals(List.of("a {\"cid\":\"a\",\"name\":\"x\"}", "b {\"cid\":\"b\"}"), now.pins());
    assertEquals("GET /allocations?filter=all HTTP/1.1", now.request().getFirst());
    assertTrue(now.request().contains("Authorization: Basic dXNlcjp3b3Jk"), now::toString);
    Listed before = list(whole("[{\"cid\":{\"/\":\"a\"}},\n{\"cid\":\"b\"}]"));
    assertEquals(List.of("a {\"cid\":{\"/\":\"a\"}}", "b {\"cid\":\"b\"}"), before.pins());
    assertEquals(List.of(), list("HTTP/1.1 204 No Content\r\n\r\n").pins());
  }

  @Test
  void aListThatIsNotWholeIsRefused() {
    for (String answer :
        List.of(
            chunked("{\"cid\":\"a\"}\n", "no leader"),
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nc\r\n{\"cid\":\"a\"}\n\r\n",
            whole("[{\"cid\":\"a\"},{\"ci"),
            whole("[{\"cid\":\"a\"}"),
            whole("<html>"),
            "HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n")) {
      ProblemException refused = assertThrows(ProblemException.class, () -> list(answer), answer);
      assertEquals("old_cluster_failed", refused.problem().code(), answer);
    }
  }
}
