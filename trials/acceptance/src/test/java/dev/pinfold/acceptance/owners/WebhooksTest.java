package dev.pinfold.acceptance.owners;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.fixtures.WebhookReceiver;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Webhooks of server processes: the API and the CLI, and delivery across kills on every store.
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WebhooksTest {

  private static final List<String> SETTINGS =
      List.of(
          "--set",
          WebhookReceiver.ALLOWED,
          "--set",
          "webhooks.retries=" + String.join(",", Collections.nCopies(600, "1s")));

  @TempDir Path directory;
  private final List<ServerProcess> servers = new ArrayList<>();
  private WebhookReceiver receiver;

  @BeforeEach
  void listen() throws IOException {
    receiver = new WebhookReceiver();
  }

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
    receiver.close();
  }

  private ServerProcess start(String name, String... options) throws Exception {
    String[] all = Stream.concat(SETTINGS.stream(), Stream.of(options)).toArray(String[]::new);
    servers.add(ServerProcess.start("webhooks-" + name, directory.resolve(name), all));
    return servers.getLast();
  }

  private static String cli(ServerProcess server, String... arguments) throws Exception {
    String[] all =
        Stream.of(
                List.of("webhook"),
                List.of(arguments),
                List.of("--admin", server.admin().base().toString()))
            .flatMap(List::stream)
            .toArray(String[]::new);
    return PinfoldCommand.run(all).orFail().output().strip();
  }

  @Test
  @Tag("feeds")
  void theCommandsManageAWebhook() throws Exception {
    ServerProcess server = start("cli");
    String secret = cli(server, "create", "cluster", receiver.url(), "--events", "pin.failed");
    assertTrue(secret.startsWith("whsec_"), secret);
    String id = cli(server, "ls", "-o", "name");
    String message = cli(server, "test", "cluster", id, "-o", "name");
    Await.until("the test event", () -> receiver.events("webhook.test").size() == 1);
    Await.until(
        "the log",
        () -> cli(server, "log", "cluster", id, "--state", "delivered").contains(message));
    cli(server, "replay", "cluster", id, "--message", message);
    Await.until("the replay", () -> receiver.events("webhook.test").size() == 2);
    assertNotEquals(secret, cli(server, "rotate", "cluster", id));
    cli(server, "set", "cluster", id, "--disable");
    String path = "/v1/owners/cluster/webhooks/" + id;
    assertEquals(
        "webhook_disabled",
        server.admin().post(path + "/test").expect(409).json().path("code").asText());
    assertFalse(server.admin().get(path).expect(200).body().contains("whsec_"));
    cli(server, "rm", "cluster", id);
    server.admin().get(path).expect(404);
    String audit =
        server
            .admin()
            .get("/v1/events?kind=webhook_created,webhook_changed,webhook_removed,webhook_replayed")
            .expect(200)
            .body();
    assertEquals(5, audit.split(id, -1).length - 1, audit);
  }

  @Test
  @Tag("feeds")
  void anOwnersTokenReachesOnlyItsOwnWebhooks() throws Exception {
    Path tokenFile = Files.writeString(directory.resolve("token"), "the-token-of-the-operator");
    ServerProcess server = start("scope", "--set", "admin.token-file=" + tokenFile);
    Http operator = server.admin().withToken("the-token-of-the-operator");
    operator.post("/v1/owners", "{\"name\":\"alice\"}").expect(201);
    Http alice =
        server
            .admin()
            .withToken(
                operator.post("/v1/owners/alice/tokens").expect(201).json().path("token").asText());
    String own = receiver.subscribe(alice, "alice");
    String foreign = receiver.subscribe(operator, "cluster");
    for (String route :
        List.of(
            "GET ",
            "PATCH ",
            "DELETE ",
            "POST /rotate",
            "POST /test",
            "POST /replay",
            "GET /deliveries")) {
      String[] parts = route.split(" ", -1);
      alice.send(parts[0], foreign + parts[1], "").expect(403);
      alice.send(parts[0], foreign.replace("cluster", "alice") + parts[1], "").expect(404);
    }
    alice.get("/v1/owners/cluster/webhooks").expect(403);
    assertEquals(1, alice.get("/v1/webhooks").expect(200).json().path("webhooks").size());
    assertEquals(2, operator.get("/v1/webhooks").expect(200).json().path("webhooks").size());
    alice.send("PATCH", own, "{\"events\":[\"pin.unknown\"]}").expect(400);
    alice.send("PATCH", own, "{\"url\":\"no url\"}").expect(400);
    for (int i = 1; i < 10; i++) {
      receiver.subscribe(alice, "alice");
    }
    assertTrue(
        alice
            .post("/v1/owners/alice/webhooks", "{\"url\":\"" + receiver.url() + "\"}")
            .body()
            .contains("too_many_webhooks"));
  }

  @Test
  @Tag("kills")
  void aKilledServerDeliversEverythingAfterItsRestart() throws Exception {
    ServerProcess server = start("embedded");
    deliversAcross(
        server,
        () -> {
          server.kill();
          server.restart();
        });
  }

  @Test
  @Tag("members")
  void theNextLeaderDeliversEverything() throws Exception {
    String members =
        "m0=127.0.0.1:%s,m1=127.0.0.1:%s,m2=127.0.0.1:%s"
            .formatted(Ports.free(), Ports.free(), Ports.free());
    Path tls = directory.resolve("tls");
    PinfoldCommand.run("cluster", "certify", "--to", tls.toString(), members).orFail();
    for (int i = 0; i < 3; i++) {
      start(
          "m" + i,
          "--store",
          "replicated",
          "--cluster",
          members,
          "--member-tls",
          tls + "/m" + i,
          "--set",
          "replicated.name=m" + i);
    }
    for (ServerProcess member : servers) {
      Await.until(
          "a complete cluster",
          () -> member.admin().get("/v1/cluster").json(),
          status -> status.path("leader").isTextual() && status.path("alerts").isEmpty());
    }
    String leader = servers.getFirst().admin().get("/v1/cluster").json().path("leader").asText();
    int index = Integer.parseInt(leader.substring(1));
    deliversAcross(servers.get((index + 1) % 3), servers.get(index)::kill);
  }

  @Test
  @Tag("nodes")
  void anotherServerOfTheKeyspaceTakesOver() throws Exception {
    String keyspace = "webhooks_" + Long.toUnsignedString(System.nanoTime(), 36);
    ServerProcess first = start("cql-first", OnCql.options(0, keyspace));
    first.newOwner("early");
    first.admin().post(receiver.subscribe(first.admin(), "early") + "/test").expect(202);
    Await.until("the first server dispatches", () -> !receiver.events("webhook.test").isEmpty());
    deliversAcross(start("cql-second", OnCql.options(0, keyspace)), first::kill);
  }

  @Test
  @Tag("members")
  void rollingUpgrade_releasedMemberDelivers_andSecretsAreEncryptedAfterIt() throws Exception {
    String members = "m0=127.0.0.1:%s,m1=127.0.0.1:%s".formatted(Ports.free(), Ports.free());
    Function<String, String[]> options =
        name ->
            new String[] {
              "--set=" + WebhookReceiver.ALLOWED,
              "--store=replicated",
              "--cluster=" + members,
              "--member=" + name
            };
    for (String name : List.of("m0", "m1")) {
      servers.add(
          ServerProcess.start(
              ReleasedBuild.R_9653F685,
              "webhooks-old-" + name,
              directory.resolve(name),
              options.apply(name)));
    }
    ServerProcess old = servers.getLast();
    old.admin().untilAnswered("GET", "/v1/owners/cluster").expect(200);
    String webhook = receiver.subscribe(old.admin(), "cluster");

    servers.getFirst().stop();
    ServerProcess upgraded = start("m0", options.apply("m0"));
    lead(upgraded, "m0");
    Await.until(
        "the conversion waits for the old member",
        () -> upgraded.admin().get("/v1/alerts").body().contains("not upgraded"));
    lead(old, "m1");
    old.admin().untilAnswered("POST", webhook + "/test").expect(202);
    Await.until("the old member delivers", () -> !receiver.events("webhook.test").isEmpty());
    assertTrue(export(old).contains("whsec_"));

    old.stop();
    ServerProcess last = start("m1", options.apply("m1"));
    last.admin().untilAnswered("GET", webhook).expect(200);
    Await.until("the secret is encrypted", () -> !export(last).contains("whsec_"));
    int before = receiver.events("webhook.test").size();
    last.admin().untilAnswered("POST", webhook + "/test").expect(202);
    Await.until("a new member delivers", () -> receiver.events("webhook.test").size() > before);
  }

  private static void lead(ServerProcess server, String name) throws Exception {
    Await.until(
        name + " leads",
        () ->
            PinfoldCommand.run("cluster", "transfer", name, "--admin=" + server.admin().base())
                    .status()
                == 0);
  }

  private static String export(ServerProcess server) throws Exception {
    return PinfoldCommand.run("export", "--all", "--admin=" + server.admin().base())
        .orFail()
        .output();
  }

  private interface Failure {
    void cause() throws Exception;
  }

  /// Causes a failure while some events are queued and others are not yet collected.
  private void deliversAcross(ServerProcess entry, Failure failure) throws Exception {
    entry.admin().untilAnswered("GET", "/v1/owners/cluster").expect(200);
    String webhook = receiver.subscribe(entry.admin(), "cluster");
    receiver.accept(false);
    Set<String> cids = new HashSet<>();
    pinAndUnpin(entry, cids);
    Await.until(
        "queued events",
        () -> entry.admin().get(webhook).json().path("pending").asInt() >= cids.size());
    pinAndUnpin(entry, cids);
    failure.cause();
    entry.admin().untilAnswered("GET", webhook).expect(200);
    pinAndUnpin(entry, cids);
    receiver.accept(true);
    Await.until("all removals", () -> receiver.cids("pin.removed"), cids::equals);
    Await.until(
        "an empty queue", () -> entry.admin().get(webhook).json().path("pending").asInt(-1) == 0);
    assertEquals(List.of(), receiver.events("webhook.events_missed"));
  }

  private static void pinAndUnpin(ServerProcess server, Set<String> cids) throws Exception {
    for (int i = 0; i < 10; i++) {
      String cid = Cids.of("webhook " + cids.size());
      cids.add(cid);
      server.cluster().untilAnswered("POST", "/pins/" + cid).expect(200);
      server.cluster().untilAnswered("DELETE", "/pins/" + cid).expect(200);
    }
  }
}
