package dev.pinfold.acceptance;

import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Kubo daemon and, once it has joined a server, its agent.
final class IpfsHost implements AutoCloseable {

  private final String name;
  private final Kubo daemon;
  private @Nullable AgentProcess agent;

  private IpfsHost(String name, Kubo daemon) {
    this.name = name;
    this.daemon = daemon;
  }

  /// Starts a daemon without an agent.
  ///
  /// @param name the peer's name, also used for the agent's log
  static IpfsHost start(String name) throws IOException {
    return new IpfsHost(name, Kubo.start());
  }

  /// Starts the agent; returns when it has reported its daemon to the server.
  IpfsHost join(ServerProcess server, String... options) throws Exception {
    return join(server, daemon.api(), options);
  }

  /// Starts an agent that reaches the daemon at another address.
  IpfsHost join(ServerProcess server, URI ipfs, String... options) throws Exception {
    agent = AgentProcess.start(name, server.admin().base(), ipfs, options);
    Await.until(
        name + " is known",
        () -> server.cluster().get("/peers"),
        peers ->
            peers.status() == 200
                && peers.lines().stream()
                    .anyMatch(
                        peer ->
                            peer.path("peername").asText().equals(name)
                                && peer.at("/ipfs/id").asText().equals(id())));
    return this;
  }

  /// Returns the daemon's ID, which is also the peer ID unless the agent has `--peer`.
  String id() {
    return daemon.id();
  }

  Kubo daemon() {
    return daemon;
  }

  AgentProcess agent() {
    AgentProcess joined = agent;
    return joined == null ? fail(name + " has no agent") : joined;
  }

  private Http rpc() {
    return Http.at(daemon.api());
  }

  // ---- state of the daemon

  /// Returns the recursive pins.
  Set<String> held() throws IOException, InterruptedException {
    return pins("recursive");
  }

  /// Returns the direct pins.
  Set<String> heldDirectly() throws IOException, InterruptedException {
    return pins("direct");
  }

  private Set<String> pins(String type) throws IOException, InterruptedException {
    Set<String> held = new TreeSet<>();
    rpc()
        .post("/api/v0/pin/ls" + Http.query("type", type))
        .expect(200)
        .json()
        .path("Keys")
        .fieldNames()
        .forEachRemaining(held::add);
    return held;
  }

  boolean holds(String cid) throws IOException, InterruptedException {
    return held().contains(cid);
  }

  /// Reads a text file and returns its length.
  int length(String cid) throws IOException, InterruptedException {
    return rpc().post("/api/v0/cat" + Http.query("arg", cid)).expect(200).body().length();
  }

  // ---- changes that bypass the server

  /// Adds a text file without pinning it.
  ///
  /// @return its CID
  String add(byte[] content) throws IOException, InterruptedException {
    return add(content, false);
  }

  /// Returns the CID that `add` would return, without storing the file.
  String cidOf(byte[] text) throws IOException, InterruptedException {
    return add(text, true);
  }

  /// Uses the RPC API because some tests add hundreds of files, and a process for each is slow.
  private String add(byte[] text, boolean onlyHash) throws IOException, InterruptedException {
    return formTo(rpc())
        .send(
            "POST",
            "/api/v0/add?pin=false&cid-version=1&only-hash=" + onlyHash,
            form(new String(text, StandardCharsets.UTF_8)))
        .expect(200)
        .json()
        .path("Hash")
        .asText();
  }

  /// Returns the file in which the daemon stores a block.
  Path blockFile(String cid) throws IOException {
    byte[] block = daemon.pipe(new byte[0], "block", "get", "--offline", cid);
    try (Stream<Path> files = Files.walk(daemon.repository().resolve("blocks"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Arrays.equals(block, Files.readAllBytes(file))) {
          return file;
        }
      }
    }
    return fail(name + " has no file for the block " + cid);
  }

  /// Changes one bit of a block on disk.
  void corrupt(String cid) throws IOException {
    Path file = blockFile(cid);
    byte[] block = Files.readAllBytes(file);
    block[block.length / 2] ^= 1;
    Files.write(file, block);
  }

  void pin(String cid) throws IOException, InterruptedException {
    rpc().post("/api/v0/pin/add" + Http.query("arg", cid)).expect(200);
  }

  void unpin(String cid) throws IOException, InterruptedException {
    rpc().post("/api/v0/pin/rm" + Http.query("arg", cid)).expect(200);
  }

  /// Stores bytes as a dag-pb block without validating them.
  ///
  /// @return its CID
  String putNode(String bytes) throws IOException, InterruptedException {
    JsonNode answer =
        rpc()
            .with("Content-Type", "multipart/form-data; boundary=" + BOUNDARY)
            .send("POST", "/api/v0/block/put" + Http.query("cid-codec", "dag-pb"), form(bytes))
            .expect(200)
            .json();
    return answer.path("Key").asText();
  }

  private static final String BOUNDARY = "a-boundary-of-parts";

  /// Returns a client that sends multipart bodies.
  static Http formTo(Http api) {
    return new Http(
        api.base(), Map.of("Content-Type", "multipart/form-data; boundary=" + BOUNDARY));
  }

  /// Returns a multipart body with one file, for [#formTo(Http)].
  static String form(String content) {
    return "--"
        + BOUNDARY
        + "\r\nContent-Disposition: form-data; name=\"file\"; filename=\"file\"\r\n"
        + "Content-Type: application/octet-stream\r\n\r\n"
        + content
        + "\r\n--"
        + BOUNDARY
        + "--\r\n";
  }

  /// Kills the agent and the daemon.
  @Override
  public void close() throws IOException {
    try {
      if (agent != null) {
        agent.close();
      }
    } finally {
      daemon.close();
    }
  }
}
