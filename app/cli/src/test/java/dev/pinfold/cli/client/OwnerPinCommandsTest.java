package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.base.Sha256;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.command.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the `pin` commands with only an owner's token and the public address. The server's only
/// peer has no agent, so each test decides when content is pinned.
@Timeout(120)
class OwnerPinCommandsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PEER = "/v1/peers/host";

  @TempDir static Path directory;

  private static RunningServer server;
  private static ApiClient admin;

  /// An owner with a token.
  private record Customer(String name, Path token) {

    static Customer create(String name) throws IOException {
      server.server().owners().ensure(name);
      String token = server.server().owners().tokens().issue(name, "", null, null).text();
      return new Customer(name, Files.writeString(directory.resolve(name + ".token"), token));
    }

    CommandRun run(String command) {
      return CommandRun.of(
          "--server %s --token-file %s %s".formatted(publicUri(), token, command).split(" "));
    }

    String output(String command) {
      CommandRun run = run(command);
      assertEquals(0, run.code(), run::toString);
      return run.out();
    }

    JsonNode request(String cid) throws IOException {
      return JSON.readTree(output("pin status --json " + cid));
    }

    /// Starts `pin add --wait`, and returns once its request exists.
    Future<CommandRun> addAndWait(String cid) {
      FutureTask<CommandRun> run = new FutureTask<>(() -> run("pin add --wait " + cid));
      Thread.startVirtualThread(run);
      Poll.growing(20, 200, Duration.ofMinutes(1))
          .until("the request exists", () -> run("pin ls " + cid).code() == 0);
      return run;
    }
  }

  @BeforeAll
  static void start() {
    server = RunningServer.start(directory.resolve("data"), Map.of("heartbeat", "1h"), 0);
    admin = new ApiClient(Access.of(Api.ADMIN, server.server().adminUri()));
    Map<String, Object> ipfs = Json.object("up", true, "free_bytes", 1L << 40);
    admin.send("PUT", PEER, Json.object("session", "s", "confirmation", Map.of(), "ipfs", ipfs));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static URI publicUri() {
    return server.server().pinningUri();
  }

  private static String cid(String content) {
    return Cid.parse("f01551220" + HexFormat.of().formatHex(Sha256.of(content))).toString();
  }

  /// Reports that the peer has stored a CID of 1,000 bytes.
  private static void acknowledge(String cid) {
    JsonNode epoch = admin.get("/v1/pins/" + cid).at("/placements/host/epoch");
    admin.send(
        "POST",
        PEER + "/acks",
        Json.object("cid", cid, "epoch", epoch, "state", "pinned", "size_bytes", 1_000));
  }

  private static void assertFails(int code, String message, CommandRun run) {
    assertEquals(code, run.code(), run::toString);
    assertTrue(run.err().contains(message), run::toString);
  }

  @Test
  void commands_addListInspectAndRemoveOnlyTheOwnersRequest() throws Exception {
    Customer alice = Customer.create("alice");
    Customer bob = Customer.create("bob");
    String cid = cid("shared");
    assertEquals(
        cid + "  queued  name photos  tags a  priority low\n",
        alice.output("pin add -n photos --tag a --priority low " + cid));
    assertEquals("", bob.output("pin ls"));
    assertEquals(cid + "  is not pinned\n", bob.output("pin status " + cid));
    assertFails(1, "bob has no pin request", bob.run("pin rm " + cid));

    Future<CommandRun> waiting = bob.addAndWait(cid);
    acknowledge(cid);
    assertEquals(new CommandRun(0, cid + "  pinned  priority normal\n", ""), waiting.get());
    assertEquals(cid + "  pinned  photos\n", alice.output("pin ls --tag a"));
    assertEquals("", alice.output("pin ls --tag b"));
    assertEquals(cid + "\n", alice.output("pin status --filter pinned -o name"));
    assertEquals("", alice.output("pin status --filter pin_error,queued"));

    alice.output("pin rm --wait " + cid);
    assertEquals("unpinned", alice.request(cid).path("status").asText());
    assertEquals("pinned", bob.request(cid).path("status").asText());
  }

  @Test
  void add_repeated_replacesTheOptionsOfTheRequest() throws IOException {
    Customer owner = Customer.create("repeating");
    String cid = cid("repeated");
    owner.output(
        "pin add -n old --tag a --tag b --metadata k=v --priority low --expire-in 1h " + cid);
    JsonNode first = owner.request(cid);
    assertTrue(first.hasNonNull("expire_at"), first::toString);

    assertEquals(
        cid + "  queued  metadata l=w  tags b  priority normal\n",
        owner.output("pin add --tag b --metadata l=w " + cid));
    assertEquals(first.path("id"), owner.request(cid).path("id"));
    assertFails(3, "cannot change the tier", owner.run("pin add --tier cold " + cid));
  }

  @Test
  void addWait_ownRequestExceedsTheQuota_failsAlthoughAnotherOwnerGetsThePin() throws Exception {
    Customer small = Customer.create("small");
    Customer large = Customer.create("large");
    assertEquals(0, server.run("owner", "set", "small", "--bytes-max", "100").code());
    String cid = cid("too large");
    large.output("pin add " + cid);
    Future<CommandRun> waiting = small.addAndWait(cid);
    acknowledge(cid);

    assertFails(5, "byte quota exceeded", waiting.get());
    assertEquals("pinned", large.request(cid).path("status").asText());
    assertEquals("failed", small.request(cid).path("status").asText());
    assertTrue(small.output("pin status --filter error").contains("byte quota exceeded"));

    assertEquals(0, server.run("owner", "set", "small", "--bytes-max", "0").code());
    small.output("pin add --wait " + cid);
  }

  @Test
  void addWait_ownRequestEnds_failsAlthoughAnotherOwnerKeepsThePin() throws Exception {
    Customer leaving = Customer.create("leaving");
    String cid = cid("removed");
    Customer.create("staying").output("pin add " + cid);
    Future<CommandRun> waiting = leaving.addAndWait(cid);
    leaving.output("pin rm " + cid);

    assertFails(5, "expired or was removed", waiting.get());
    assertFails(5, "expired or was removed", leaving.run("pin add --wait --expire-in 2s " + cid));
    assertFails(5, "the wait timed out", leaving.run("pin add --wait --wait-timeout 1s " + cid));
  }

  @Test
  void remove_takesARequestIdOrAllRequestsOfACid() throws Exception {
    Customer owner = Customer.create("several");
    String cid = cid("several");
    HttpRequest create =
        HttpRequest.newBuilder(publicUri().resolve("/pins"))
            .header("Authorization", "Bearer " + Files.readString(owner.token()))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(Json.text(Json.object("cid", cid))))
            .build();
    String id;
    try (HttpClient http = HttpClient.newHttpClient()) {
      http.send(create, HttpResponse.BodyHandlers.discarding());
      String body = http.send(create, HttpResponse.BodyHandlers.ofString()).body();
      id = JSON.readTree(body).required("requestid").asText();
    }
    owner.output("pin add " + cid);

    assertEquals(cid + "  removed request " + id + "\n", owner.output("pin rm " + id));
    assertFalse(owner.output("pin ls -o wide").contains(id));
    assertEquals(2, owner.output("pin rm " + cid).lines().count());
    assertEquals("", owner.output("pin ls"));
  }

  @Test
  void list_readsAllPages() throws IOException {
    Customer owner = Customer.create("many");
    List<String> cids = IntStream.range(0, 120).mapToObj(i -> cid("page " + i)).toList();
    owner.output("pin add " + String.join(" ", cids));

    assertEquals(
        Set.copyOf(cids), owner.output("pin ls -o name").lines().collect(Collectors.toSet()));
    assertEquals(3, owner.output("pin ls --limit 3").lines().count());
  }

  @Test
  void add_optionOfOperators_isRejectedAndPinsNothing() throws IOException {
    Customer owner = Customer.create("limited");
    String cid = cid("rejected");

    assertFails(2, "owner's token", owner.run("pin add --mode direct " + cid));
    assertFails(2, "owner's token", owner.run("pin add --allocations host " + cid));
    assertFails(3, "owner's token", owner.run("pin add -r 1 " + cid));
    assertFails(3, "not a path", owner.run("pin add /ipfs/" + cid + "/a"));
    assertEquals("", owner.output("pin ls"));
  }

  @Test
  void environmentAndProfile_selectTheOwnerLikeOptions() throws IOException {
    Customer owner = Customer.create("configured");
    String cid = cid("configured");
    owner.output("pin add " + cid);
    Path profiles =
        Files.writeString(
            directory.resolve("profiles.yaml"),
            "default: {admin: '%s', token-file: %s}".formatted(publicUri(), owner.token()));

    for (Map<String, String> environment :
        List.of(
            Map.of("PINFOLD_PROFILES", profiles.toString()),
            Map.of(
                "XDG_CONFIG_HOME", "/nowhere",
                "PINFOLD_ADMIN", publicUri().toString(),
                "PINFOLD_TOKEN_FILE", owner.token().toString()))) {
      assertEquals(
          new CommandRun(0, cid + "\n", ""), CommandRun.in(environment, "pin", "ls", "-o", "name"));
    }
  }

  @Test
  void commands_withoutAnOwnersToken_nameTheMissingOption() {
    assertFails(3, "--token-file", CommandRun.of("pin", "ls", "--server", publicUri().toString()));
    String adminUri = server.server().adminUri().toString();
    assertFails(2, "pass --host", CommandRun.of("pin", "rm", "--server", adminUri, cid("other")));
  }
}
