package dev.pinfold.http.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.http.cluster.ServerIdentity;
import dev.pinfold.http.cluster.TestCluster;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The proxy over a real store. A path resolves to the CID of its own text.
final class TestProxy implements AutoCloseable {

  final TestCluster cluster;
  final Owners owners;
  private final ProxiedDaemon daemon;
  private final Api api;

  /// Creates a proxy whose daemon is down, for commands that must not need it.
  TestProxy(Path directory) throws IOException {
    this(directory, URI.create("http://127.0.0.1:" + Ports.free()), true);
  }

  TestProxy(Path directory, URI ipfs, boolean authorizing) {
    cluster = new TestCluster(directory, ipfs);
    owners = cluster.owners;
    daemon = new ProxiedDaemon(ipfs);
    IpfsProxy proxy =
        new IpfsProxy(
            cluster.service,
            cluster.store,
            owners,
            cluster.peers,
            new UploadHandler(cluster.uploads()),
            new Collecting(
                cluster.services, new ServerIdentity("id", "name", List.of()), cluster.daemon),
            daemon,
            (_, path) -> TestCluster.cid(path),
            authorizing);
    api =
        Api.named("ipfs-proxy")
            .router(IpfsProxy.ROUTES.bind(proxy))
            .errors(ErrorShape.kubo())
            .authenticator(new OpenAccess(new Principal("cluster"), null, _ -> true))
            .build();
  }

  MemoryTransport send(MemoryTransport transport) {
    api.handle(transport.finish());
    return transport;
  }

  /// A command of a program that is no browser.
  MemoryTransport ask(String command) {
    return send(new MemoryTransport("POST", "/api/v0/" + command));
  }

  /// Sends a command with files.
  MemoryTransport upload(String command, Multipart body) {
    MemoryTransport request = body.post("/api/v0/" + command);
    api.handle(request);
    return request;
  }

  /// What a command that succeeds answers.
  String told(String command) {
    MemoryTransport answer = ask(command);
    assertEquals(200, answer.status(), answer::body);
    return answer.body();
  }

  static JsonObject json(MemoryTransport answer) {
    return Json.parse(answer.body().getBytes(StandardCharsets.UTF_8)).asObject();
  }

  /// Why a command fails.
  String failure(int status, String command) {
    MemoryTransport answer = ask(command);
    assertEquals(status, answer.status(), answer::body);
    assertEquals("error", json(answer).required("Type").asText());
    return json(answer).required("Message").asText();
  }

  Set<Cid> pinned() {
    return cluster.store.page(null, 1_000).stream()
        .filter(pin -> !pin.isReleased())
        .map(Pin::cid)
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    daemon.close();
    cluster.close();
  }
}
