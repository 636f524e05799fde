package dev.pinfold.node.gateway;

import static dev.pinfold.node.gateway.TestGateway.POLL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.content.kubo.ProbeBlock;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.egress.Egress;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.hosts.PeerGateways;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads over HTTP/2 from holders that misbehave in ways that a real daemon cannot be made to.
@Tag("daemons")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayFaultsTest {

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private HttpServer holder;
  private TestGateway gateway;
  private HttpClient reader;
  private Path trusted;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    holder = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    holder.setExecutor(threads);
    holder.createContext("/", exchange -> respond(exchange, 200, ProbeBlock.INLINE.bytes()));
    holder.start();
    Authority authority = Authority.make(Instant.now());
    Authority.Pair pair = authority.vouch(List.of("127.0.0.1"), Instant.now());
    gateway =
        new TestGateway(
            directory,
            2,
            Map.of(
                "gateway.tls.certificate-file",
                Files.writeString(directory.resolve("cert"), pair.certificate()).toString(),
                "gateway.tls.key-file",
                Files.writeString(directory.resolve("key"), pair.key()).toString(),
                "gateway.holder-timeout",
                "4s",
                "limits.write-timeout",
                "4s"));
    trusted = Files.writeString(directory.resolve("ca"), authority.pair().certificate());
    reader = HttpClient.newBuilder().sslContext(PemContext.of(null, null, trusted)).build();
    POLL.until("both peers have joined", () -> gateway.server.peers().all().size() == 2);
    PeerGateways addresses = new PeerGateways(gateway.server.services().registry());
    String url = "http://127.0.0.1:" + holder.getAddress().getPort();
    gateway.server.peers().all().forEach(peer -> addresses.set(peer.id(), url, false));
    gateway.awaitHolders();
  }

  @AfterAll
  void stop() {
    stopped.complete(true);
    reader.shutdownNow();
    gateway.close();
    holder.stop(0);
    threads.shutdownNow();
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private static Cid cidOf(long codec, byte[] block) {
    return Cid.v1(codec, Multihash.of(Multihash.SHA2_256, Sha256.of(block)));
  }

  /// Lets the handlers respond in turn to the requests for a block.
  private void serve(byte[] block, HttpHandler... handlers) {
    AtomicInteger calls = new AtomicInteger();
    holder.createContext(
        "/ipfs/" + cidOf(Cid.RAW, block),
        exchange -> handlers[calls.getAndIncrement() % handlers.length].handle(exchange));
  }

  /// Pins a text whose requests go to the handlers in turn, and returns its path.
  private String pin(String text, HttpHandler... handlers) {
    serve(text.getBytes(UTF_8), handlers);
    return gateway.pin(cidOf(Cid.RAW, text.getBytes(UTF_8)).toString(), "");
  }

  /// Pins a file of 32 GiB that repeats one block of 2 MiB. The holders respond to requests for its
  /// CAR file with the probe block.
  private String pinHugeFile() {
    byte[] chunk = Arrays.copyOf(UUID.randomUUID().toString().getBytes(UTF_8), 1 << 21);
    HexFormat hex = HexFormat.of();
    String link = "12260a24" + hex.formatHex(cidOf(Cid.RAW, chunk).bytes());
    // The data of the root has 81,922 bytes: the type of a file, and the size of each chunk.
    byte[] root =
        hex.parseHex(link.repeat(1 << 14) + "0a8280050802" + "2080808001".repeat(1 << 14));
    serve(chunk, exchange -> respond(exchange, 200, chunk));
    serve(root, exchange -> respond(exchange, 200, root));
    return gateway.pin(cidOf(Cid.DAG_PB, root).toString(), "");
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(gateway.uri().resolve(path));
  }

  private HttpResponse<String> get(String path) throws Exception {
    return reader.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpHandler text(int status, String body) {
    return exchange -> respond(exchange, status, body.getBytes(UTF_8));
  }

  private static void sendHalf(HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, 8);
    exchange.getResponseBody().write("half".getBytes(UTF_8));
    exchange.getResponseBody().flush();
  }

  @Test
  void get_credentialsAndCookies_passInNeitherDirection() throws Exception {
    CompletableFuture<String> received = new CompletableFuture<>();
    String path =
        pin(
            "cookies",
            exchange -> {
              received.complete(
                  exchange.getRequestURI() + " " + exchange.getRequestHeaders().values());
              exchange.getResponseHeaders().add("Set-Cookie", "a=b");
              text(200, "cookies").handle(exchange);
            });
    HttpResponse<String> response =
        reader.send(
            request(path + "?access=secret&filename=a")
                .header("Authorization", "Bearer secret")
                .header("Cookie", "a=secret")
                .build(),
            HttpResponse.BodyHandlers.ofString());

    assertEquals(HttpClient.Version.HTTP_2, response.version());
    assertEquals("cookies", response.body());
    assertFalse(received.get().contains("secret"), received.get());
    assertEquals(List.of(), response.headers().allValues("Set-Cookie"));
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 412, 429, 500})
  void get_firstHolderReturnsAnError_usesTheNext(int status) throws Exception {
    String content = "after " + status;
    assertEquals(
        content,
        get(pin(content, text(status, "error".repeat(60_000)), text(200, content))).body());
  }

  @Test
  void get_http2ReaderDisconnectsAfterTheLastByte_billsEveryByte() throws Exception {
    String path = pin("x".repeat(300_000), text(200, "x".repeat(300_000)));
    Services services = gateway.server.services();
    Owner owner = services.owners().ensure("alice");
    services
        .pins()
        .want(owner, Wish.of(Cid.parse(path.substring("/ipfs/".length())), PinSpec.DEFAULT, true));
    String token = services.owners().tokens().issue("alice", "", null, null).text();
    ProcessBuilder curl =
        new ProcessBuilder(
                "curl",
                "-fsS",
                "--http2",
                "--noproxy",
                "*",
                "--cacert",
                trusted.toString(),
                "--oauth2-bearer",
                token,
                gateway.uri() + path)
            .redirectError(ProcessBuilder.Redirect.INHERIT);

    for (int i = 0; i < 50; i++) {
      try (InputStream body = curl.start().getInputStream()) {
        assertEquals(300_000, body.readAllBytes().length);
      }
    }

    EgressLedger ledger = new EgressLedger(services.registry());
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    POLL.until(
        "the downloads are billed",
        () ->
            Egress.sum(ledger.days(owner.number(), today.minusDays(1), today.plusDays(1)).values()),
        new Egress(50 * 300_000, 50)::equals);
  }

  @Test
  void get_holderStallsInTheBody_continuesOnTheNext() throws Exception {
    HttpHandler stalling =
        exchange -> {
          sendHalf(exchange);
          stopped.join();
        };
    assertEquals("halfdone", get(pin("halfdone", stalling, text(200, "halfdone"))).body());
  }

  @Test
  void get_holdersReturnOtherBytes_sendsNoneOfThem() throws Exception {
    assertEquals("right", get(pin("right", text(200, "wrong"), text(200, "right"))).body());
    assertEquals(502, get(pin("lost", text(200, "LOST"))).statusCode());
  }

  @Test
  void get_takedownDuringTheBody_aborts() throws Exception {
    String path = pinHugeFile();
    long aborted = gateway.metric("aborted_responses_total");
    try (InputStream body =
        reader.send(request(path).build(), HttpResponse.BodyHandlers.ofInputStream()).body()) {
      gateway.deny(path);
      assertThrows(IOException.class, () -> body.transferTo(OutputStream.nullOutputStream()));
    }
    assertEquals(aborted + 1, gateway.metric("aborted_responses_total"));
    assertEquals(410, get(path).statusCode());
  }

  @ParameterizedTest
  @EnumSource(HttpClient.Version.class)
  void get_readerStopsReading_isDisconnectedAndReleasesItsMemory(HttpClient.Version version)
      throws Exception {
    HttpRequest endless = request(pinHugeFile()).version(version).build();
    try (InputStream body =
        reader.send(endless, HttpResponse.BodyHandlers.ofInputStream()).body()) {
      assertEquals(version.name(), get(pin(version.name(), text(200, version.name()))).body());
      POLL.until("the memory is released", () -> gateway.metric("memory_bytes") == 0);
      assertThrows(IOException.class, () -> body.transferTo(OutputStream.nullOutputStream()));
    }
  }
}
