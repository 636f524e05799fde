package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A volunteer follows a published pinset. The operator and the volunteer each have a Kubo daemon.
@Tag("daemons")
class FollowTest {
  @TempDir Path directory;

  private IpfsHost operator;
  private IpfsHost volunteer;
  private ServerProcess server;
  private Pinset pinset;

  @BeforeEach
  void start() throws Exception {
    server = ServerProcess.start("follow-server", directory.resolve("data"));
    pinset = Pinset.of(server);
    operator = IpfsHost.start("follow-operator").join(server);
    volunteer = IpfsHost.start("follow-volunteer");
    volunteer.daemon().connect(operator.daemon());
  }

  @AfterEach
  void stop() throws IOException {
    try (ServerProcess _ = server;
        IpfsHost _ = operator;
        IpfsHost _ = volunteer) {
      // Closes all three, even if one fails.
    }
  }

  private String pin(String letter, int bytes, String... options) throws Exception {
    String cid = operator.add(letter.repeat(bytes).getBytes(UTF_8));
    pinset.pin(cid, options);
    return cid;
  }

  /// Waits until the listing has this many pins, and the sizes of `measured` of them.
  private void awaitListing(int pins, int measured) throws Exception {
    Await.until(
        "the listing is current",
        () -> {
          Http.Answer index = server.pinning().get("/pinsets/archive");
          if (index.status() != 200 || index.json().path("pins").asInt() != pins) {
            return false;
          }
          long sizes = 0;
          for (JsonNode page : index.json().path("pages")) {
            String lines = server.pinning().get("/pinsets/archive/" + page.asText()).body();
            sizes += lines.lines().filter(line -> line.contains("size_bytes")).count();
          }
          return sizes == measured;
        });
  }

  private List<String> arguments(String... options) {
    String url = server.pinning().base().resolve("/pinsets/archive").toString();
    return Stream.concat(
            Stream.of("follow", url, "--ipfs", volunteer.daemon().api().toString()),
            Stream.of(options))
        .toList();
  }

  private Programs.Ended follow(String... options) throws Exception {
    return PinfoldCommand.run(arguments(options).toArray(String[]::new));
  }

  private void publish(String... words) throws Exception {
    Stream<String> command = Stream.of("--admin", server.admin().base().toString(), "publish");
    PinfoldCommand.run(Stream.concat(command, Stream.of(words)).toArray(String[]::new)).orFail();
  }

  private Set<String> held() throws Exception {
    Set<String> all = new HashSet<>(volunteer.held());
    all.addAll(volunteer.heldDirectly());
    return all;
  }

  @Test
  void aVolunteerMirrorsThePublishedPinsAndKeepsItsOwn() throws Exception {
    String map = pin("a", 10_000, "tag", "public", "tag", "maps");
    String book = pin("b", 10_000, "tag", "public");
    String root = pin("c", 10_000, "tag", "public", "mode", "direct");
    String ownBefore = pin("d", 100, "tag", "public");
    String secret = pin("e", 100);
    volunteer.pin(ownBefore);
    publish("add", "archive", "--tag", "public");
    awaitListing(4, 4);

    follow("--once", "--tag", "maps").orFail();
    assertEquals(Set.of(ownBefore, map), held());

    follow("--once", "--max-size", "25kB").orFail();
    assertEquals(3, held().size());
    assertTrue(held().contains(map), "a limit keeps what is already mirrored");

    Process running =
        PinfoldCommand.of(arguments("--interval", "1"))
            .redirectErrorStream(true)
            .redirectOutput(Folders.target("servers").resolve("follower.log").toFile())
            .start();
    try {
      Await.until("all is mirrored", this::held, Set.of(ownBefore, map, book, root)::equals);
      assertEquals(Set.of(root), volunteer.heldDirectly());
      assertFalse(volunteer.daemon().hasBlock(secret));
      assertEquals(1, server.admin().get("/v1/peers").json().path("peers").size());
      assertEquals(1, server.cluster().get("/pins/" + map).json().path("peer_map").size());

      volunteer.pin(book);
      for (String cid : List.of(ownBefore, book, map)) {
        pinset.unpin(cid);
      }
      String later = pin("f", 100, "tag", "public");
      Await.until(
          "the changes are mirrored", this::held, Set.of(ownBefore, book, root, later)::equals);
    } finally {
      running.destroyForcibly().waitFor();
    }

    pinset.pin(Cids.of("nobody provides this"), "tag", "public");
    awaitListing(3, 2);
    assertTrue(follow("--once", "--stall", "1").expect(1).output().contains("failed 1"));

    // The volunteer cannot fetch a new root while the operator's daemon is down.
    String next = pin("g", 100, "tag", "public");
    awaitListing(4, 3);
    pinset.unpin(root);
    awaitListing(3, 2);
    operator.daemon().kill();
    follow("--once", "--stall", "1").expect(1);
    assertTrue(held().contains(root), "the old root stays until the new one is fetched");
    volunteer.add("g".repeat(100).getBytes(UTF_8));
    follow("--once", "--stall", "1").expect(1);
    assertTrue(held().contains(next));
    assertFalse(held().contains(root));

    Set<String> mirrored = held();
    publish("rm", "archive");
    Await.until(
        "it is unpublished", () -> server.pinning().get("/pinsets/archive").status() == 404);
    assertTrue(follow("--once").expect(1).errors().contains("not_published"));
    assertEquals(mirrored, held());

    follow("--leave").orFail();
    assertEquals(Set.of(ownBefore, book), held());
  }
}
