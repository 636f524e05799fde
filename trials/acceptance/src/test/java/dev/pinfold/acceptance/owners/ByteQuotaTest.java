package dev.pinfold.acceptance.owners;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An owner with a byte quota uploads and pins on real daemons, and gets a bill without any feed.
@Tag("daemons")
class ByteQuotaTest {

  private static final int QUOTA = 1_000_000;

  @TempDir Path directory;

  private final Random random = new Random(1);

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private Programs.Ended asAlice(ServerProcess server, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--admin", server.admin().base().toString()));
    all.addAll(List.of("--token-file", directory.resolve("alice.token").toString()));
    return PinfoldCommand.run(all.toArray(String[]::new));
  }

  private static long blocksSize(Kubo daemon, String cid) throws IOException {
    String stat = daemon.run("dag", "stat", "--progress=false", "--enc=json", cid);
    return new JsonMapper().readTree(stat).path("TotalSize").asLong();
  }

  private static JsonNode settled(Http pinning, String cid) throws Exception {
    String body = "{\"cid\":\"" + cid + "\"}";
    String id = pinning.post("/pins", body).expect(202).json().path("requestid").asText();
    return Await.until(
        cid + " is pinned or has failed",
        () -> pinning.get("/pins/" + id).expect(200).json(),
        status -> status.path("status").asText().matches("pinned|failed"));
  }

  private static void assertOverQuota(JsonNode status) {
    assertEquals("failed", status.path("status").asText());
    assertTrue(
        status.at("/info/status_details").asText().startsWith("byte quota exceeded"),
        status::toString);
  }

  @Test
  void uploadsAndFetchesStayWithinTheQuota() throws Exception {
    Path operator =
        Files.writeString(directory.resolve("operator.token"), "an-operators-token-for-the-test");
    try (Kubo daemon = Kubo.start();
        Kubo origin = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                "byte-quota",
                directory.resolve("data"),
                "--ipfs",
                daemon.api().toString(),
                "--set",
                "ipfs.add-api=" + daemon.api(),
                "--set",
                "ipfs.gateway-url=https://gateway.example/",
                "--set",
                "admin.token-file=" + operator)) {
      Http admin = server.admin().withToken(Files.readString(operator));
      PinfoldCommand.run(
              "owner",
              "create",
              "alice",
              "--bytes-max",
              "1MB",
              "--admin",
              admin.base().toString(),
              "--token-file",
              operator.toString())
          .expect(0);
      admin.post("/v1/owners", "{\"name\":\"bob\"}").expect(201);
      String token =
          admin.post("/v1/owners/alice/tokens", "{}").expect(201).json().path("token").asText();
      String bobs =
          admin.post("/v1/owners/bob/tokens", "{}").expect(201).json().path("token").asText();
      Files.writeString(directory.resolve("alice.token"), token);
      Await.until(
          "the peer is up",
          () -> admin.get("/v1/overview").json().path("peers_alive").asInt() == 1);

      // A directory, and a CAR file.
      Path site = Files.createDirectories(directory.resolve("my site/img"));
      Files.write(site.resolve("ä \"b\".bin"), bytes(300_000));
      Files.createSymbolicLink(site.resolve("link"), Path.of("nowhere"));
      Files.writeString(site.resolve(".secret"), "hidden");
      String line =
          asAlice(server, "add", "--wait", directory.resolve("my site").toString())
              .expect(0)
              .output()
              .strip();
      String root = line.split(" ", 2)[0];
      assertEquals(
          origin.run(
              "add",
              "-rQ",
              "--only-hash",
              "--cid-version=1",
              directory.resolve("my site").toString()),
          root);
      assertTrue(
          line.matches(".*  https://gateway.example/ipfs/" + root + "\\?access=owner-\\d+"), line);
      String inCar = origin.add(bytes(100_000), "--cid-version=1");
      Path car =
          Files.write(directory.resolve("a.car"), origin.pipe(new byte[0], "dag", "export", inCar));
      assertTrue(
          asAlice(server, "add", "--car", "--wait", "--json", car.toString())
              .expect(0)
              .output()
              .startsWith("{\"cid\":\"" + inCar));
      assertEquals(
          inCar,
          asAlice(server, "add", "--car", "-o", "name", car.toString()).expect(0).output().strip());
      long stored = blocksSize(daemon, root) + 100_000;
      assertEquals(stored, admin.get("/v1/owners/alice").json().path("bytes").asLong());
      assertEquals(QUOTA, admin.get("/v1/owners/alice").json().path("bytes_max").asLong());
      assertEquals(
          "100000",
          server
              .pinning(token)
              .get("/pins?cid=" + inCar)
              .json()
              .at("/results/0/info/dag_size")
              .asText());

      // An upload of announced length is refused before the daemon stores its first block.
      byte[] large = bytes(20_000_000);
      Programs.Ended refused =
          asAlice(server, "add", Files.write(directory.resolve("large"), large).toString());
      assertTrue(refused.toString().contains("byte quota"), refused::toString);
      assertFalse(
          daemon.hasBlock(
              origin.add(Arrays.copyOf(large, 262_144), "--cid-version=1", "--only-hash")));
      Http form = IpfsHost.formTo(admin).withToken(token);
      assertEquals(
          "quota_exceeded",
          form.send("POST", "/v1/uploads", IpfsHost.form("x".repeat(700_000)))
              .json()
              .path("code")
              .asText());
      form.send("POST", "/v1/uploads?owner=bob", IpfsHost.form("x")).expect(403);
      form.send("POST", "/v1/uploads?nocopy=true", IpfsHost.form("x")).expect(400);

      // An upload of unknown length is cut off.
      byte[] growing = IpfsHost.form("y".repeat(700_000)).getBytes(UTF_8);
      HttpRequest.Builder chunked =
          HttpRequest.newBuilder(admin.base().resolve("/v1/uploads"))
              .POST(
                  HttpRequest.BodyPublishers.ofInputStream(
                      () -> new ByteArrayInputStream(growing)));
      form.headers().forEach(chunked::header);
      try (HttpClient client =
          HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
        String answer = client.send(chunked.build(), HttpResponse.BodyHandlers.ofString()).body();
        assertTrue(answer.contains("quota_exceeded"), answer);
      }
      assertEquals(Set.of(root, inCar), Set.copyOf(daemon.pins()));

      daemon.connect(origin);

      // This fetch can never complete, because its last block is missing. Only the limit ends it.
      String endless = origin.add(bytes(3_000_000), "--cid-version=1");
      origin.run("block", "rm", origin.run("refs", endless).lines().toList().getLast());
      assertOverQuota(settled(server.pinning(token), endless));

      // The daemon has pinned this DAG by the time that it reports its progress.
      String quick = origin.add(bytes(900_000), "--cid-version=1");
      assertOverQuota(settled(server.pinning(token), quick));
      Await.until("the daemon has unpinned the quick fetch", () -> !daemon.isPinned(quick));

      // A fetch that completes is measured, fails, and is unpinned. Another owner then gets it.
      String shared = origin.add(bytes(700_000), "--cid-version=1", "--chunker=size-1000000");
      JsonNode failed = settled(server.pinning(token), shared);
      assertOverQuota(failed);
      Await.until("the daemon has unpinned it", () -> !daemon.isPinned(shared));
      assertEquals("pinned", settled(server.pinning(bobs), shared).path("status").asText());
      Await.until(
          "its size is known",
          () -> admin.get("/v1/owners/bob").json().path("bytes").asLong() == 700_000);
      String request = "/pins/" + failed.path("requestid").asText();
      assertOverQuota(server.pinning(token).get(request).expect(200).json());
      server.pinning(token).delete(request).expect(202);
      server.pinning(token).get(request).expect(404);
      server.pinning(token).post("/pins", "{\"cid\":\"" + shared + "\"}").expect(409);

      List<String> bill =
          asAlice(server, "report", "usage", "--to", "-").expect(0).output().lines().toList();
      assertEquals(
          "owner,pins,bytes,peak_bytes,mean_bytes,pin_days,owner_id,byte_hours,pin_hours",
          bill.getFirst());
      assertEquals(2, bill.size());
      assertTrue(
          bill.getLast().startsWith("alice,4," + stored + "," + stored + ","), bill::toString);
      assertEquals(
          List.of("owner,owner_id,gb_months,egress_gb", "alice"),
          asAlice(server, "report", "bill", "--to", "-")
              .expect(0)
              .output()
              .lines()
              .map(row -> row.replaceFirst(",\\d+,0\\.\\d{6},0\\.0{6}$", ""))
              .toList());
      Path parquet = directory.resolve("days.parquet");
      asAlice(server, "report", "daily", "--to", parquet.toString()).expect(0);
      assertEquals("PAR1", new String(Files.readAllBytes(parquet), 0, 4, UTF_8));
      assertEquals(stored + 700_000, admin.get("/v1/overview").json().path("bytes").asLong());

      directPinCountsAndKeepsOneBlock(admin, server.pinning(bobs), daemon);
      unfinishedFetchesShareTheQuota(server.pinning(token), daemon, origin);
    }
  }

  private void directPinCountsAndKeepsOneBlock(Http admin, Http bob, Kubo daemon) throws Exception {
    String root = daemon.add(bytes(2 * QUOTA), "--cid-version=1");
    String leaf = daemon.run("refs", root).lines().findFirst().orElseThrow();
    long expected = billed(admin) + daemon.pipe(new byte[0], "block", "get", root).length;
    String whole = settled(bob, root).path("requestid").asText();
    admin.send("PUT", "/v1/owners/alice/pins/" + root, "{\"mode\":\"direct\"}").expect(200);
    Await.until("the root block is billed", () -> billed(admin) == expected);

    bob.delete("/pins/" + whole).expect(202);
    Await.until("the pin is direct", () -> daemon.run("pin", "ls", "--type=direct").contains(root));
    daemon.run("repo", "gc");
    assertTrue(daemon.hasBlock(root));
    assertFalse(daemon.hasBlock(leaf));
    assertEquals(expected, billed(admin));
  }

  private static long billed(Http admin) throws Exception {
    return admin.get("/v1/owners/alice").json().path("bytes").asLong();
  }

  /// Each DAG lacks its second block, and its first fits into the remaining quota only once.
  private void unfinishedFetchesShareTheQuota(Http alice, Kubo daemon, Kubo origin)
      throws Exception {
    List<String> roots = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      roots.add(origin.add(bytes(400_100), "--cid-version=1", "--chunker=size-400000"));
      List<String> blocks = origin.run("refs", roots.getLast()).lines().toList();
      origin.run("block", "rm", blocks.getLast());
    }
    for (String root : roots) {
      alice.post("/pins", "{\"cid\":\"" + root + "\"}").expect(202);
    }
    Await.until(
        "all fetches but one have stopped",
        () ->
            alice
                    .get("/pins?status=queued,pinning")
                    .json()
                    .findValuesAsText("status_details")
                    .stream()
                    .filter(text -> text.startsWith("other unfinished pins"))
                    .count()
                == roots.size() - 1);
    String late = origin.add(bytes(400_100), "--cid-version=1", "--chunker=size-400000");
    alice.post("/pins", "{\"cid\":\"" + late + "\"}").expect(202);
    Await.until(
        "a further fetch is put off",
        () ->
            alice.get("/pins?status=queued&cid=" + late).body().contains("other unfinished pins"));
    assertFalse(daemon.hasBlock(origin.run("refs", late).lines().findFirst().orElseThrow()));
  }
}
