package dev.pinfold.acceptance.owners;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.RawHttp;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the billed egress with the clients' own count, with several servers and a real daemon.
class EgressTest {
  private static final String HOST = "alice.test";
  private static final String TEXT = "0123456789".repeat(30_000);

  @TempDir Path directory;
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<Http> gateways = new ArrayList<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong responses = new AtomicLong();
  private final LocalDate firstDay = LocalDate.now(ZoneOffset.UTC);
  private Kubo daemon;
  private @Nullable AgentProcess agent;
  private String token;
  private String large;
  private String small;
  private String siteRequest;

  @BeforeEach
  void startDaemon() throws IOException {
    daemon = Kubo.startWithGateway();
  }

  @AfterEach
  void stop() throws IOException {
    try (Kubo _ = daemon;
        AgentProcess _ = agent) {
      servers.forEach(ServerProcess::close);
    }
  }

  @Test
  @Tag("members")
  void bill_readsOnAllMembersAcrossLeaderChanges_equalsTheClientsCount() throws Exception {
    String members =
        "m0=127.0.0.1:%s,m1=127.0.0.1:%s,m2=127.0.0.1:%s"
            .formatted(Ports.free(), Ports.free(), Ports.free());
    Path tls = directory.resolve("tls");
    PinfoldCommand.run("cluster", "certify", "--to", tls.toString(), members).orFail();
    for (String name : List.of("m0", "m1", "m2")) {
      start(
          name,
          "--store",
          "replicated",
          "--cluster",
          members,
          "--member-tls",
          tls + "/" + name,
          "--set",
          "replicated.name=" + name);
    }
    int first = awaitLeader();
    publish();

    // The leader stops cleanly with unsent counts.
    for (Http gateway : gateways) {
      read(gateway);
    }
    replaceLeader(first, servers.get(first)::stop);
    assertBilled();

    // The leader dies while the followers have unsent counts. Its own would be lost.
    int second = awaitLeader();
    replaceLeader(
        second,
        () -> {
          servers.get(second).kill();
          return 0;
        });
    assertBilled();

    checkOwnerSettings();
  }

  @Test
  @Tag("nodes")
  void bill_readsOnTwoCqlServers_equalsTheClientsCount() throws Exception {
    String keyspace = "egress_" + System.nanoTime();

    for (String name : List.of("cql0", "cql1")) {
      start(name, OnCql.options(0, keyspace, "--store", "cql"));
    }
    publish();
    for (Http gateway : gateways) {
      read(gateway);
    }
    assertBilled();
    checkOwnerSettings();
  }

  private void start(String name, String... options) throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    gateways.add(Http.at(URI.create("http://" + address)));
    servers.add(
        ServerProcess.start(
            "egress-" + name,
            directory.resolve(name),
            Stream.concat(Stream.of(options), Stream.of("--set", "gateway.listen=" + address))
                .toArray(String[]::new)));
  }

  private Http admin() {
    return servers.getFirst().admin();
  }

  private int awaitLeader() throws Exception {
    for (ServerProcess server : servers) {
      Await.until("the member is ready", () -> server.admin().get("/health/ready").status() < 300);
    }
    JsonNode status =
        Await.until(
            "the cluster is healthy",
            () -> admin().get("/v1/cluster").json(),
            cluster ->
                cluster.path("leader").asText().matches("m\\d")
                    && cluster.path("alerts").isEmpty());
    return Integer.parseInt(status.path("leader").asText().substring(1));
  }

  private void publish() throws Exception {
    token = servers.getFirst().newOwner("alice");
    agent =
        AgentProcess.start(
            servers.getFirst().data().getFileName() + "-egress", admin().base(), daemon.api());
    Await.until("the peer has joined", () -> admin().get("/v1/peers").body().contains(daemon.id()));
    large = daemon.add(TEXT.getBytes(UTF_8));
    small = daemon.add("version 1".getBytes(UTF_8));
    pin("/pins", large, "large");
    siteRequest = pin("/pins", small, "site");
    awaitStatus("/ipfs/" + large, 200);
    awaitStatus("/ipfs/" + small, 200);
  }

  private String pin(String route, String cid, String name) throws Exception {
    return servers
        .getFirst()
        .pinning(token)
        .post(route, "{\"cid\":\"%s\",\"name\":\"%s\"}".formatted(cid, name))
        .expect(202)
        .json()
        .path("requestid")
        .asText();
  }

  /// Ends the leader and restarts it, while clients read from the other members.
  private void replaceLeader(int leader, Callable<Integer> end) throws Exception {
    FutureTask<Integer> failover =
        new FutureTask<>(
            () -> {
              end.call();
              servers.get(leader).restart();
              return awaitLeader();
            });
    Thread thread = Thread.ofPlatform().start(failover);
    try {
      do {
        read(gateways.get((leader + 1) % 3));
        read(gateways.get((leader + 2) % 3));
      } while (!thread.join(Duration.ofMillis(200)));
    } finally {
      thread.join();
    }
    failover.get();
    awaitStatus("/ipfs/" + large, 200);
  }

  private void read(Http gateway) throws Exception {
    assertEquals(TEXT, get(gateway, "/ipfs/" + large).expect(200).body());
    get(gateway.with("Range", "bytes=5-1004"), "/ipfs/" + large).expect(206);
    String tag = get(gateway, "/ipfs/" + small).expect(200).header("ETag");
    get(gateway.with("If-None-Match", tag), "/ipfs/" + small).expect(304);
    get(gateway, "/ipfs/" + large + "/missing").expect(404);
  }

  private Http.Answer get(Http gateway, String path) throws Exception {
    Http.Answer answer = gateway.get(path);
    count(answer.status(), answer.body());
    return answer;
  }

  private String count(int status, String body) {
    if (status < 300 || status == 304) {
      bytes.addAndGet(body.length());
      responses.incrementAndGet();
    }
    return body;
  }

  private void awaitStatus(String path, int status) throws Exception {
    for (Http gateway : gateways) {
      Await.until(
          path + " returns " + status, () -> get(gateway, path).status(), found -> found == status);
    }
  }

  private void awaitSite(String body) throws Exception {
    for (Http gateway : gateways) {
      Await.until(
          "the site is " + body,
          () -> {
            RawHttp.Answer answer =
                RawHttp.send(
                    gateway.base(),
                    List.of("GET / HTTP/1.1", "Host: " + HOST, "Connection: close"));
            return count(Integer.parseInt(answer.statusLine().split(" ", -1)[1]), answer.body());
          },
          body::equals);
    }
  }

  /// Compares only after every server has sent its counts, so that a duplicate cannot arrive later.
  private void assertEgress() throws Exception {
    Callable<JsonNode> usage =
        () -> admin().get("/v1/usage?owner=alice&from=" + firstDay).json().at("/owners/0");
    Await.until(
        bytes + " bytes are billed",
        usage,
        bill ->
            bill.path("egress_bytes").asLong() >= bytes.get()
                && bill.path("egress_requests").asLong() >= responses.get());
    for (ServerProcess server : servers) {
      Await.until(
          "all counts are sent",
          () ->
              server
                  .admin()
                  .get("/metrics")
                  .expect(200)
                  .body()
                  .contains("\npinfold_egress_unbilled_bytes 0"));
    }
    assertEquals(bytes.get(), usage.call().path("egress_bytes").asLong());
    assertEquals(responses.get(), usage.call().path("egress_requests").asLong());
  }

  private void assertBilled() throws Exception {
    assertEgress();
    Await.until(
        "the pins have " + responses + " reads",
        () -> reads(large) + reads(small),
        sum -> sum == responses.get());
  }

  private long reads(String cid) throws Exception {
    return admin().get("/v1/pins/" + cid + "/access").json().path("access_count").asLong();
  }

  private String command(String line) throws Exception {
    return PinfoldCommand.run((line + " --server " + admin().base()).split(" ", -1))
        .expect(0)
        .output()
        .strip();
  }

  private void checkOwnerSettings() throws Exception {
    assertTrue(command("pin access " + large).contains(" " + reads(large) + " "));
    assertTrue(command("owner gateway alice --site site --host-name " + HOST).contains(small));
    assertTrue(command("owner gateway alice --aliases a.test,b.test").contains("alias b.test"));
    assertFalse(command("owner gateway alice --aliases=").contains("alias"));
    awaitSite("version 1");
    pin("/pins/" + siteRequest, daemon.add("version 2".getBytes(UTF_8)), "site");
    awaitSite("version 2");

    command("owner gateway alice --access restricted --egress-rate 256KiB");
    awaitStatus("/ipfs/" + large, 401);
    assertTrue(
        get(gateways.getLast().withToken(token), "/ipfs/" + large)
            .expect(200)
            .header("Cache-Control")
            .contains("no-store"));
    URI url = URI.create(command("owner link alice " + large));
    String link = url.getRawPath() + "?" + url.getRawQuery();
    awaitStatus(link, 200);
    command("owner gateway alice --revoke-links");
    awaitStatus(link, 403);

    command("owner gateway alice --access public --egress-rate 0 --egress-max " + bytes);
    awaitStatus("/ipfs/" + large, 429);
    assertEgress();
    String months = YearMonth.from(firstDay) + ".." + YearMonth.from(firstDay.plusDays(1));
    assertTrue(
        command("report egress --to - --month " + months).endsWith("," + bytes + "," + responses));
    for (ServerProcess server : servers) {
      assertFalse(server.log().contains(url.getRawQuery()));
    }
  }
}
