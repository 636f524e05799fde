package dev.pinfold.acceptance.owners;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.fixtures.WebhookReceiver;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The denylist of a server process, at every way of pinning.
@Tag("daemons")
class DenylistTest {

  private static final String DENIED = Cids.of("denied");
  private static final String SHARED = Cids.of("shared");
  private static final String ALLOWED = Cids.of("allowed");

  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void writeList() throws IOException {
    file =
        Files.writeString(
            directory.resolve("test.deny"),
            "name: Takedowns\n---\n/ipfs/%s reason:malware\n/ipfs/%s/secret reason:malware\n"
                .formatted(DENIED, ALLOWED));
  }

  private static void assertDenied(Http.Answer answer) {
    assertTrue(
        answer.body().contains("denylist") && answer.body().contains("malware"), answer::toString);
  }

  @Test
  void everyWayOfPinningRejectsDeniedContent() throws Exception {
    try (IpfsHost host = IpfsHost.start("denylist");
        ServerProcess server =
            ServerProcess.start(
                "denylist-apis",
                directory.resolve("data"),
                "--set",
                "denylist.files=" + file,
                "--set",
                "ipfs.add-api=" + host.daemon().api(),
                "--set",
                "ipfs-proxy.enabled=true",
                "--set",
                "ipfs-proxy.listen=127.0.0.1:0")) {
      Http admin = server.admin();
      Http pinning = server.pinning(server.newOwner("alice"));
      String line = "{\"cid\":\"" + DENIED + "\"}\n";
      String kept =
          pinning
              .post("/pins", line.replace(DENIED, ALLOWED))
              .expect(202)
              .json()
              .path("requestid")
              .asText();

      assertDenied(server.cluster().post("/pins/" + DENIED.toUpperCase(Locale.ROOT)));
      assertDenied(server.cluster().post("/pins/ipfs/" + ALLOWED + "/secret"));
      assertDenied(pinning.post("/pins", line).expect(400));
      assertDenied(pinning.post("/pins/" + kept, line).expect(400));
      assertDenied(pinning.post("/bulk/pins", line));
      assertDenied(admin.send("PUT", "/v1/owners/alice/pins/" + DENIED, "{}").expect(400));
      assertDenied(admin.post("/v1/owners/alice/bulk/pin", line));
      assertDenied(admin.post("/v1/import?owner=alice", line));
      assertDenied(server.proxy().post("/api/v0/pin/add?arg=" + DENIED));
      assertDenied(server.proxy().post("/api/v0/pin/add?arg=" + ALLOWED + "/secret"));
      String form = IpfsHost.form("denied");
      assertDenied(IpfsHost.formTo(server.cluster()).send("POST", "/add?cid-version=1", form));
      assertDenied(IpfsHost.formTo(server.proxy()).send("POST", "/api/v0/add?cid-version=1", form));
      String job =
          admin
              .post("/v1/jobs", "{\"action\":\"add\",\"owner\":\"alice\",\"pins\":[" + line + "]}")
              .json()
              .path("id")
              .asText();
      Await.until(
          "the job", () -> admin.get("/v1/jobs/" + job).expect(200).body().contains("cid_denied"));

      admin.get("/v1/pins/" + DENIED).expect(404);
      pinning.get("/pins/" + kept).expect(200);
      Await.until("the upload's pin is gone", () -> !host.holds(DENIED));
    }
  }

  @Test
  void aPurgeSucceedsOnlyWhenKuboHasUnpinned() throws Exception {
    try (IpfsHost host = IpfsHost.start("takedown");
        ServerProcess server =
            ServerProcess.start(
                "denylist-takedown",
                directory.resolve("data"),
                "--set",
                "denylist.files=" + file)) {
      Path lists = Files.createDirectory(host.daemon().repository().resolve("denylists"));
      Path kuboList = Files.writeString(lists.resolve("own.deny"), "# takedowns\n");
      host.daemon().restart();
      host.join(server);
      Http admin = server.admin();
      String plain = host.add("plain".getBytes(UTF_8));
      String blocked = host.add("blocked".getBytes(UTF_8));
      String late = Cids.of("late");
      String absent = Cids.of("absent");
      List<String> all = List.of(plain, blocked, late, absent);
      for (String cid : all) {
        server.cluster().post("/pins/" + cid).expect(200);
      }
      Await.until("the pins", host::held, Set.of(plain, blocked)::equals);

      for (String cid : all) {
        append(file, "/ipfs/" + cid);
      }
      Await.until("the reload", () -> admin.get("/v1/denylist").json().path("rules").asInt() == 6);
      assertEquals(late, host.add("late".getBytes(UTF_8)));
      Await.until(
          "the waiting pin fails",
          () -> server.cluster().get("/pins/" + late).body(),
          body -> body.contains("pin_error") && body.contains("server's denylist"));

      append(kuboList, "/ipfs/" + absent + "\n/ipfs/" + blocked);
      Await.until("Kubo's rule", () -> isBlocked(host, blocked));
      String errors = cli(server, "purge", "--yes").expect(1).errors();
      assertTrue(
          errors.contains(blocked + " is still pinned on " + host.id())
              && errors.contains("is blocked"),
          errors);
      assertEquals(Set.of(blocked), host.held());
      assertEquals(
          List.of(blocked), admin.get("/v1/denylist/matches").json().findValuesAsText("cid"));

      append(kuboList, "!/ipfs/" + blocked);
      Await.until("Kubo's exception", () -> !isBlocked(host, blocked));
      cli(server, "purge", "--yes").orFail();
      assertEquals(Set.of(), host.held());
      assertEquals(
          List.of(), host.daemon().run("refs", "local").lines().filter(all::contains).toList());
    }
  }

  @Test
  void aPurgeNamesThePinsThatContainADeniedBlockAndFailsUntilTheyAreGone() throws Exception {
    try (IpfsHost host = IpfsHost.start("containing");
        Kubo uploads = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                "denylist-containing",
                directory.resolve("data"),
                "--set=denylist.files=" + file,
                "--set=ipfs.add-api=" + uploads.api())) {
      host.join(server);
      byte[] stolen = "stolen".getBytes(UTF_8);
      String leaf = host.add(stolen);
      String node = host.daemon().add(stolen);
      String withLeaf = host.daemon().add(stolen, "-w", "--stdin-name=a", "--cid-version=1");
      String withNode = host.daemon().add(stolen, "-w", "--stdin-name=b");
      String clean = host.daemon().add("clean".getBytes(UTF_8), "-w", "--stdin-name=c");
      String manual = uploads.add(stolen, "-w", "--stdin-name=d");
      uploads.run("pin", "add", manual);
      Http alice = server.pinning(server.newOwner("alice"));
      for (String cid : List.of(withLeaf, withNode, clean)) {
        alice.post("/pins", "{\"cid\":\"" + cid + "\"}").expect(202);
      }
      Await.until("the pins", host::held, Set.of(withLeaf, withNode, clean)::equals);

      deny(server, leaf, node);
      assertEquals(
          Set.of(
              withLeaf + " contains the denied block " + leaf + "; owners: alice",
              withNode + " contains the denied block " + node + "; owners: alice",
              manual + " contains the denied block " + node + "; it has no request"),
          cli(server, "purge", "--yes")
              .expect(1)
              .errors()
              .lines()
              .filter(line -> line.contains("contains the denied block"))
              .collect(Collectors.toSet()));

      deny(server, withLeaf, withNode, manual);
      cli(server, "purge", "--yes").orFail();
      assertEquals(Set.of(clean), host.held());
      assertFalse(
          host.daemon().hasBlock(leaf) || host.daemon().hasBlock(node) || uploads.hasBlock(node));
    }
  }

  private void deny(ServerProcess server, String... cids) throws Exception {
    for (String cid : cids) {
      append(file, "/ipfs/" + cid);
    }
    String check = "/v1/denylist/check?path=" + cids[cids.length - 1];
    Await.until("the reload", () -> server.admin().get(check).json().path("denied").asBoolean());
  }

  private static void append(Path list, String rule) throws IOException {
    Files.writeString(list, rule + "\n", StandardOpenOption.APPEND);
  }

  private static boolean isBlocked(IpfsHost host, String cid) throws Exception {
    return Http.at(host.daemon().api())
        .post("/api/v0/block/stat?offline=true&arg=" + cid)
        .body()
        .contains("is blocked");
  }

  @Test
  void aBulkLoadSkipsDeniedContent() throws Exception {
    Path pins =
        Files.writeString(
            directory.resolve("pins.json"),
            "{\"cid\":\"%s\"}\n{\"cid\":\"%s\"}\n".formatted(DENIED, ALLOWED));
    Path data = directory.resolve("data");
    Programs.Ended load =
        PinfoldCommand.run(
            "load", pins.toString(), "--data", data.toString(), "--set", "denylist.files=" + file);
    assertTrue((load.output() + load.errors()).contains("denylist"), load::toString);
    try (ServerProcess server = ServerProcess.start("denylist-load", data)) {
      server.admin().get("/v1/pins/" + DENIED).expect(404);
      server.admin().get("/v1/pins/" + ALLOWED).expect(200);
    }
  }

  @Test
  void purgesTheEmbeddedStore() throws Exception {
    purges("embedded", "--instant-peers", "1");
  }

  @Test
  void purgesAKeyspace() throws Exception {
    purges("cql", OnCql.options(1, "denylist_" + Long.toUnsignedString(System.nanoTime(), 36)));
  }

  private void purges(String store, String... options) throws Exception {
    String[] all =
        Stream.concat(
                Stream.of(options),
                Stream.of("--set", "denylist.files=" + file, "--set", WebhookReceiver.ALLOWED))
            .toArray(String[]::new);
    try (WebhookReceiver receiver = new WebhookReceiver();
        ServerProcess server =
            ServerProcess.start("denylist-" + store, directory.resolve("data"), all)) {
      Http admin = server.admin();
      server.newOwner("alice");
      receiver.subscribe(admin, "alice");
      admin.send("PUT", "/v1/owners/alice/pins/" + SHARED, "{}");
      server.cluster().post("/pins/" + SHARED).expect(200);
      server.cluster().post("/pins/" + ALLOWED).expect(200);
      Await.until("pinned", () -> receiver.cids("pin.pinned"), Set.of(SHARED)::equals);
      admin.send("PATCH", "/v1/owners/alice", "{\"suspended\":true}").expect(200);

      Files.writeString(file, "/ipfs/" + SHARED + " reason:dmca\n", StandardOpenOption.APPEND);
      Await.until("the reload", () -> admin.get("/v1/denylist").json().path("rules").asInt() == 3);
      assertTrue(
          cli(server, "check", SHARED).expect(1).output().contains("Takedowns, line 5: dmca"));
      String dryRun = cli(server, "purge").orFail().output();
      assertTrue(
          dryRun.contains(SHARED) && dryRun.contains("alice,cluster") && !dryRun.contains(ALLOWED),
          dryRun);
      server.cluster().get("/allocations/" + SHARED).expect(200);

      assertEquals(
          0,
          admin
              .post("/v1/denylist/removals", "{\"cids\":[\"" + ALLOWED + "\"]}")
              .expect(200)
              .json()
              .path("pins")
              .asInt());
      cli(server, "purge", "--yes").orFail();
      Await.until("the peer has unpinned", () -> admin.get("/v1/pins/" + SHARED).status() == 404);
      server.cluster().get("/allocations/" + ALLOWED).expect(200);
      String audit = admin.get("/v1/events?kind=denied_pin_removed").expect(200).body();
      assertTrue(
          audit.contains(
              SHARED
                  + "; list Takedowns, line 5, reason dmca; requests: 2; owners: alice, cluster"),
          audit);
      Await.until(
          "the owner is notified", () -> receiver.cids("pin.removed"), Set.of(SHARED)::equals);

      Files.writeString(file, "<html>502 Bad Gateway</html>\n");
      Await.until("the alert", () -> admin.get("/v1/alerts").body().contains("denylist_invalid"));
      cli(server, "status").expect(1);
      assertDenied(server.cluster().post("/pins/" + DENIED));
      String metrics = admin.get("/metrics").expect(200).body();
      assertTrue(
          metrics.contains("pinfold_denylist_rejections_total 1.0")
              && metrics.contains("pinfold_webhooks{state=\"ok\"} 1.0"),
          metrics);
    }
    Files.writeString(file, "");
    try (ServerProcess restarted =
        ServerProcess.start("denylist-restarted-" + store, directory.resolve("data"), all)) {
      String alerts = restarted.admin().get("/v1/alerts").body();
      assertTrue(alerts.contains("it has 0 rules instead of 3"), alerts);
    }
  }

  private static Programs.Ended cli(ServerProcess server, String... arguments) throws Exception {
    return PinfoldCommand.run(
        Stream.of(
                List.of("denylist"),
                List.of(arguments),
                List.of("--admin", server.admin().base().toString()))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }
}
