package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two Kubo daemons with agents: repair, connections, fairness, sizes, and Kubo's CLI as a client.
@Tag("daemons")
class TwoDaemonsTest {

  private static final String ONE = "peer-one";
  private static final String TWO = "peer-two";

  @TempDir static Path directory;
  private static IpfsHost one;
  private static IpfsHost two;
  private static ServerProcess server;
  private static Pinset pinset;

  @BeforeAll
  static void start() throws Exception {
    one = IpfsHost.start("two-daemons-1");
    two = IpfsHost.start("two-daemons-2");
    server =
        ServerProcess.start(
            "two-daemons",
            directory.resolve("data"),
            "--set=heartbeat=2s",
            "--set=ipfs.add-api=" + one.daemon().api(),
            "--set=ipfs-proxy.enabled=true",
            "--set=ipfs-proxy.listen=127.0.0.1:0");
    pinset = Pinset.of(server);
    // Searches never time out, so other work can finish only by passing them.
    one.join(server, "--peer", ONE, "--stall", "3600");
    two.join(server, "--peer", TWO, "--stall", "3600");
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : new AutoCloseable[] {server, one, two}) {
      if (each != null) {
        each.close();
      }
    }
  }

  private static void awaitOnBoth(String cid) throws Exception {
    pinset.awaitStatus(ONE, cid, "pinned");
    pinset.awaitStatus(TWO, cid, "pinned");
    assertTrue(one.holds(cid) && two.holds(cid));
  }

  @Test
  void wipedDaemonIsRefilled() throws Exception {
    String cid = one.add("survives a wipe".getBytes(UTF_8));
    pinset.pin(cid);
    awaitOnBoth(cid);
    two.daemon().wipe();
    Await.until("the new repository has the pin", () -> two.holds(cid));
    awaitOnBoth(cid);
  }

  @Test
  void daemonsAreConnectedAgainAfterARestart() throws Exception {
    two.daemon().restart();
    String cid = one.add("added after the restart".getBytes(UTF_8));
    pinset.pin(cid);
    awaitOnBoth(cid);
    Await.until(
        "the graph shows the connection",
        () -> server.cluster().get("/health/graph").expect(200).json().path("ipfs_links"),
        links -> links.path(one.id()).toString().contains(two.id()));
  }

  @Test
  void unavailableCidsDoNotBlockAnotherOwner() throws Exception {
    String leaving = one.add("unpinned behind the queue".getBytes(UTF_8));
    pinset.pin(leaving);
    awaitOnBoth(leaving);
    Http greedy = server.pinning(server.newOwner("greedy"));
    List<String> requests = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      String body = "{\"cid\":\"" + Cids.of("nobody has " + i) + "\"}";
      requests.add(greedy.post("/pins", body).expect(202).json().path("requestid").asText());
    }

    String cid = one.add("pinned behind the queue".getBytes(UTF_8));
    pinset.pin(cid);
    pinset.unpin(leaving);
    awaitOnBoth(cid);
    Await.until("it is unpinned", () -> !one.holds(leaving) && !two.holds(leaving));
    assertEquals(100, greedy.get("/pins?status=queued,pinning").json().path("count").asInt());
    for (String request : requests) {
      greedy.delete("/pins/" + request).expect(202);
    }
  }

  @Test
  void sizesAreCountedFromTheBlocks() throws Exception {
    byte[] content = new byte[1_000_000];
    new SplittableRandom(1).nextBytes(content);
    String raw = one.daemon().add(content, "--raw-leaves", "--chunker=size-1000000");
    String cbor = put("{\"file\":{\"/\":\"" + raw + "\"}}", "dag-cbor");
    String understated =
        put(
            "{\"Data\":{\"/\":{\"bytes\":\"CAE\"}},\"Links\":[{\"Hash\":{\"/\":\""
                + raw
                + "\"},\"Name\":\"a\",\"Tsize\":1}]}",
            "dag-pb");
    one.pin(raw);
    for (String cid : List.of(raw, cbor, understated)) {
      pinset.pin(cid);
      long size =
          content.length
              + (cid.equals(raw) ? 0 : one.daemon().pipe(new byte[0], "block", "get", cid).length);
      Await.until(
          cid + " has " + size + " bytes",
          () -> server.admin().get("/v1/pins/" + cid).expect(200).json(),
          pin -> pin.findPath("size_bytes").asLong() == size);
    }
  }

  private static String put(String json, String codec) throws Exception {
    byte[] cid = one.daemon().pipe(json.getBytes(UTF_8), "dag", "put", "--store-codec=" + codec);
    return new String(cid, UTF_8).strip();
  }

  @Test
  void uploadWithAnEmptyFileIsReplicated() throws Exception {
    JsonNode root =
        IpfsHost.formTo(server.cluster())
            .send("POST", "/add?cid-version=1&wrap-with-directory=true", IpfsHost.form(""))
            .expect(200)
            .lines()
            .getLast();
    awaitOnBoth(root.path("cid").asText());
  }

  @Test
  void kuboCliGetsTheSameCidsThroughTheProxy() throws Exception {
    Path folder = Files.createDirectories(directory.resolve("folder"));
    Files.writeString(folder.resolve("large"), "0123456789".repeat(60_000));
    Files.writeString(folder.resolve(".hidden"), "hidden");
    Files.writeString(folder.resolve("empty"), "");
    String proxy = "--api=/ip4/127.0.0.1/tcp/" + server.proxy().base().getPort();
    for (String options :
        List.of(
            "--progress=false",
            "--hidden",
            "--cid-version=1",
            "--raw-leaves",
            "--chunker=rabin --trickle",
            "--hash=blake3",
            "-w",
            "--inline",
            "--preserve-mode --preserve-mtime",
            "--cid-base=base36")) {
      String add = "add -rQ " + options + " ";
      String printed = ipfs(proxy + " " + add + folder);
      assertEquals(ipfs(add + "--pin=false " + folder), printed, options);
      String cid =
          pinset.api().get("/allocations/" + printed).expect(200).json().path("cid").asText();
      awaitOnBoth(cid);
      ipfs(proxy + " pin rm " + printed);
      Await.until(options + " is unpinned", () -> !one.holds(cid) && !two.holds(cid));
    }

    // Standard input has no file name, and the CLI asks for progress by default.
    one.daemon().pipe("from a pipe".getBytes(UTF_8), proxy, "add");
    awaitOnBoth(one.daemon().add("from a pipe".getBytes(UTF_8), "--only-hash"));
    String unpinned = ipfs(proxy + " add -Q --pin=false " + folder.resolve("large"));
    assertFalse(pinset.cids().contains(unpinned) || one.holds(unpinned));
  }

  private static String ipfs(String command) throws Exception {
    return one.daemon().run(command.split(" ", -1));
  }
}
