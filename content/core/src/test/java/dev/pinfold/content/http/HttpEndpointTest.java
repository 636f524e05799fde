package dev.pinfold.content.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the client against scripted connections, for cases that real servers produce only by
/// chance.
@Timeout(120)
class HttpEndpointTest {

  private static final Request POST = new Request("POST", "/a?b=c");
  private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
  private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final Duration CONNECT = Duration.ofSeconds(60);

  private ServerSocket listening;
  private HttpEndpoint endpoint;

  /// The server's side of one connection.
  private interface Script {
    void run(BufferedReader in, OutputStream out) throws IOException;
  }

  @BeforeEach
  void listen() throws IOException {
    listening = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    endpoint =
        new HttpEndpoint(URI.create("http://127.0.0.1:" + listening.getLocalPort()), CONNECT, null);
  }

  @AfterEach
  void close() throws IOException {
    endpoint.close();
    listening.close();
  }

  @Test
  void connect_serverClosesTheHandshake_connectsOnceMore() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    Thread.startVirtualThread(() -> {
      while (!listening.isClosed()) {
        try (Socket socket = listening.accept()) {
          attempts.incrementAndGet();
          socket.shutdownOutput();
          socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
          System.out.println("a connection or the listener has ended: " + e);
        }
      }
    });
    try (HttpEndpoint secure =
        new HttpEndpoint(
            URI.create("https://127.0.0.1:" + listening.getLocalPort()), CONNECT, null)) {
      assertThrows(SSLException.class, secure::connect);
    }
    assertEquals(2, attempts.get());
  }

  /// Serves one connection per script. The future completes once all are closed.
  private CompletableFuture<Boolean> serve(Script... scripts) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Thread.startVirtualThread(() -> {
      for (Script script : scripts) {
        try (Socket socket = listening.accept()) {
          script.run(reader(socket.getInputStream()), socket.getOutputStream());
        } catch (IOException | RuntimeException | AssertionError e) {
          done.completeExceptionally(e);
        }
      }
      done.complete(true);
    });
    return done;
  }

  private static BufferedReader reader(InputStream in) {
    return new BufferedReader(new InputStreamReader(in, UTF_8));
  }

  private static List<String> head(BufferedReader in) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
      lines.add(line);
    }
    return lines;
  }

  private static void write(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(UTF_8));
    out.flush();
  }

  /// Answers each request of a connection with the next response, and then closes it.
  private static Script answering(String... responses) {
    return (in, out) -> {
      for (String response : responses) {
        head(in);
        write(out, response);
      }
    };
  }

  /// Sends the start of a response, and then waits for the client to close the connection.
  private static Script stallingAfter(String start) {
    return (in, out) -> {
      answering(start).run(in, out);
      assertEquals(-1, in.read());
    };
  }

  private String call(Request request, Deadline deadline) throws IOException {
    try (Response response = endpoint.send(request, deadline)) {
      return response.status() + " " + new String(response.readAllBytes(), UTF_8);
    }
  }

  @Test
  @SuppressWarnings("try") // Closes the body early on purpose.
  void eachLineIsAnsweredBeforeTheNextIsSent() throws IOException {
    CompletableFuture<Boolean> server =
        serve((in, out) -> {
          answering(CHUNKED).run(in, out);
          while (Integer.parseInt(in.readLine(), 16) > 0) {
            String text = "got " + in.readLine() + "\n";
            write(out, Integer.toHexString(text.length()) + ";x=y\r\n" + text + "\r\n");
            assertEquals("", in.readLine());
          }
          write(out, "0\r\nX-Trailer: 1\r\n\r\n");
        });
    try (PipedOutputStream body = new PipedOutputStream();
        BufferedReader answer =
            reader(endpoint.send(POST.body(new PipedInputStream(body), -1), Deadline.NONE))) {
      for (int i = 0; i < 100; i++) {
        write(body, "line " + i + "\n");
        assertEquals("got line " + i, answer.readLine());
      }
      body.close();
      assertNull(answer.readLine());
    }
    assertTrue(server.join());
  }

  @Test
  void earlyResponseIsReadAndItsConnectionIsNotReused() throws IOException {
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    CompletableFuture<Boolean> server =
        serve(
            (in, out) -> {
              head(in);
              write(out, "HTTP/1.1 100 Continue\r\n\r\n");
              write(out, "HTTP/1.1 404 Not Found\r\nContent-Length: 4\r\n\r\nnone");
              answered.join();
            },
            answering(OK));
    Request upload = POST.body(new ByteArrayInputStream(new byte[50_000_000]), -1);
    assertEquals("404 none", call(upload, Deadline.NONE));
    answered.complete(true);
    assertEquals("200 ok", call(POST, Deadline.NONE));
    assertTrue(server.join());
  }

  @Test
  void bodyThatCannotBeReadIsNeverTerminated() {
    CompletableFuture<Boolean> server = serve(stallingAfter(""));
    InputStream unconnected = new PipedInputStream();
    IOException failure =
        assertThrows(IOException.class, () -> call(POST.body(unconnected, -1), Deadline.NONE));
    assertEquals("cannot read the request body: Pipe not connected", failure.getMessage());
    assertTrue(server.join());
  }

  @Test
  void connectionIsReusedUntilTheServerClosesIt() throws IOException {
    CompletableFuture<Boolean> first =
        serve(answering(OK, "HTTP/1.1 204 No Content\r\n\r\n", CHUNKED + "1\r\nx\r\n0\r\n\r\n"));
    for (String expected : List.of("200 ok", "204 ", "200 x")) {
      assertEquals(expected, call(POST, Deadline.NONE));
    }
    assertTrue(first.join());
    CompletableFuture<Boolean> second = serve(answering("HTTP/1.0 200 OK\r\n\r\nuntil closed"));
    assertEquals("200 until closed", call(POST, Deadline.NONE));
    assertTrue(second.join());
  }

  @Test
  void onlyAnIdempotentRequestIsSentAgain() throws IOException {
    CompletableFuture<Boolean> server = serve(answering(OK, ""), answering(OK, ""));
    assertEquals("200 ok", call(POST, Deadline.NONE));
    assertEquals("200 ok", call(POST.retried(true), Deadline.NONE));
    assertThrows(EOFException.class, () -> call(POST, Deadline.NONE));
    assertTrue(server.join());
  }

  @Test
  void truncatedResponseFails() {
    for (String part :
        List.of(
            "HTTP/1.1 20", OK.replace("\nok", "\no"), CHUNKED + "1\r\nx\r\n", CHUNKED + "2\r\nx")) {
      CompletableFuture<Boolean> server = serve(answering(part));
      assertThrows(EOFException.class, () -> call(POST, Deadline.NONE), part);
      assertTrue(server.join());
    }
  }

  @Test
  void malformedResponseFails() {
    for (String response :
        List.of(
            "SSH-2.0-OpenSSH\r\n",
            "HTTP/1.1 two OK\r\n\r\n",
            OK.replace(": 2", ": -2"),
            OK.replace(":", ""),
            CHUNKED + "-1\r\n",
            CHUNKED + "1\r\nxy\r\n")) {
      CompletableFuture<Boolean> server = serve(answering(response));
      assertThrows(ProtocolException.class, () -> call(POST, Deadline.NONE), response);
      assertTrue(server.join());
    }
  }

  @Test
  void errorInTheTrailerIsThrownAfterTheBody() throws IOException {
    CompletableFuture<Boolean> server =
        serve(answering(CHUNKED + "1\r\nx\r\n0\r\nX-Stream-Error: à bout\r\n\r\n"));
    try (Response response = endpoint.send(POST, Deadline.NONE)) {
      assertEquals('x', response.read());
      assertEquals(
          "à bout", assertThrows(Response.StreamErrorException.class, response::read).getMessage());
    }
    assertTrue(server.join());
  }

  @Test
  void stalledCallEndsOnTimeoutInterruptAndClose() throws IOException {
    CompletableFuture<Boolean> server =
        serve(stallingAfter(""), stallingAfter(CHUNKED), stallingAfter(CHUNKED));
    assertThrows(
        SocketTimeoutException.class, () -> call(POST, Deadline.idle(Duration.ofMillis(200))));
    try (Response response = endpoint.send(POST, Deadline.NONE)) {
      Thread.currentThread().interrupt();
      assertEquals(
          InterruptedIOException.class, assertThrows(IOException.class, response::read).getClass());
      assertTrue(Thread.interrupted());
    }
    try (Response response = endpoint.send(POST, Deadline.NONE)) {
      Thread.startVirtualThread(endpoint::close);
      assertEquals(
          "the connection was closed",
          assertThrows(IOException.class, response::read).getMessage());
    }
    assertTrue(server.join());
  }

  @Test
  void lineBreakCannotAddAHeader() {
    assertThrows(
        IllegalArgumentException.class, () -> call(POST.with("A", "b\r\nC: d"), Deadline.NONE));
    assertThrows(
        IllegalArgumentException.class, () -> call(new Request("GET", "/\n"), Deadline.NONE));
  }

  @Test
  void systemProxyReceivesTheFullUrlOrATunnelRequest() throws IOException {
    List<String> requests = new ArrayList<>();
    Script proxy =
        (in, out) -> {
          requests.add(head(in).getFirst());
          write(out, "HTTP/1.1 407 No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
        };
    CompletableFuture<Boolean> server = serve(proxy, proxy);
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(
        ProxySelector.of((InetSocketAddress) listening.getLocalSocketAddress()));
    try {
      endpoint = proxied("http://pins.invalid:81/admin/");
      assertEquals("407 ", call(POST, Deadline.NONE));
      endpoint = proxied("https://pins.invalid");
      IOException refused = assertThrows(IOException.class, () -> call(POST, Deadline.NONE));
      assertTrue(refused.getMessage().endsWith("returned HTTP 407"), refused::toString);
    } finally {
      ProxySelector.setDefault(before);
    }
    assertTrue(server.join());
    assertEquals(
        List.of(
            "POST http://pins.invalid:81/admin/a?b=c HTTP/1.1",
            "CONNECT pins.invalid:443 HTTP/1.1"),
        requests);
  }

  private static HttpEndpoint proxied(String url) {
    return new HttpEndpoint(URI.create(url), CONNECT, null, HttpEndpoint.Option.SYSTEM_PROXY);
  }
}
