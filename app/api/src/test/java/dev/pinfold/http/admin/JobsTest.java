package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.TimedCache;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.service.Wish;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobsTest {

  @TempDir Path directory;
  private TestServer server;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
    server.beat("a", "s");
    pin("alice", 0, 300);
    pin("bob", 300, 500);
  }

  @AfterEach
  void close() {
    server.close();
  }

  private void pin(String owner, int from, int to) {
    PinSpec spec = new PinSpec.Builder().name("n").tags(List.of("old")).build();
    server
        .service
        .want(
            server.owners.ensure(owner),
            IntStream.range(from, to)
                .mapToObj(n -> Wish.of(Cid.parse(TestServer.cid("" + n)), spec, n % 2 == 0))
                .toList())
        .forEach(Outcome::orThrow);
  }

  private Answer order(String json) {
    return server.post("/v1/jobs", json.replace('\'', '"'));
  }

  private String begin(String json) {
    Answer begun = order(json);
    assertEquals(202, begun.status(), begun::body);
    return "/v1/jobs/" + begun.json().path("id").asText();
  }

  /// Returns the job's state, and how many are done, skipped and refused.
  private String finish(Jobs runner, String job) {
    while (runner.round()) {
      // A page each.
    }
    JsonNode json = server.get(job).json();
    return Stream.of("state", "done", "skipped", "refused")
        .map(name -> json.path(name).asText())
        .collect(Collectors.joining(" "));
  }

  private String run(String json) {
    return finish(server.jobs, begin(json));
  }

  private int count(String filter) {
    return server.get("/v1/pins/count?" + filter).json().path("count").asInt(-1);
  }

  @Test
  void whatCameAfterTheCountIsLeftAlone() {
    JsonNode counted = order("{'action':'remove','filter':'owner=*','dry_run':true}").json();
    assertEquals(500, counted.path("total").asInt());
    server.pass(Duration.ofMillis(2));
    // The ids of a burst run ahead of the clock, and these are older than the newest of those.
    pin("carol", 500, 503);
    pin("alice", 503, 504);
    assertEquals(
        "done 500 4 0",
        run("{'action':'remove','filter':'owner=*','as_of':" + counted.path("as_of") + "}"));
    assertEquals(4, count("owner=*"));
    assertEquals(1, server.get("/v1/events?kind=job_begun").json().path("events").size());
    assertTrue(
        server
            .get("/v1/events?kind=job_ended")
            .json()
            .at("/events/0/details")
            .asText()
            .contains("500 done, 4 skipped, 0 rejected"));
    assertEquals(Map.of(), server.services.registry().list("job-orders", "", 1));
  }

  @Test
  void versions_requestsChangedAfterTheDryRun_areNotOverwrittenOrRemoved() {
    JsonNode pins = server.get("/v1/pins?owner=alice&limit=3").json().path("pins");
    String[] ids = pins.valueStream().map(pin -> pin.path("id").asText()).toArray(String[]::new);
    edit(ids[0], "{'add_tags':['draft']}");
    edit(ids[1], "{'add_tags':['draft']}");
    String filter = "'filter':'owner=alice&tag=draft'";
    String change = "{'action':'change','change':{'priority':'low'},";
    JsonNode counted = order(change + filter + ",'dry_run':true,'with_versions':true}").json();
    String versions = ",'versions':" + counted.path("versions") + "}";
    edit(ids[0], "{'priority':'high'}");
    edit(ids[2], "{'add_tags':['draft']}");

    assertEquals("done 1 1 1", run(change + filter + versions));
    assertEquals(1, count("owner=alice&priority=high"));
    assertEquals(1, count("owner=alice&priority=low"));
    // A change that is already in place is no conflict.
    assertEquals("done 1 0 0", run(change + "'requests':['" + ids[1] + "']" + versions));
    assertEquals("done 0 1 2", run("{'action':'remove'," + filter + versions));
    assertEquals(3, count("owner=alice&tag=draft"));
  }

  private void edit(String id, String json) {
    Answer answer = server.patch("/v1/requests/" + id, json.replace('\'', '"'));
    assertEquals(200, answer.status(), answer::body);
  }

  @Test
  void aChangeKeepsIdsTimesAndAllThatItDoesNotName() {
    JsonNode before = server.get("/v1/pins?owner=*&limit=1000").json();
    assertEquals(
        "done 500 0 0",
        run(
            "{'action':'change','filter':'owner=*&tag=old&name=N&match=ipartial&after=2020-01-01T00:00:00Z',"
                + "'change':{'add_tags':['new'],'remove_tags':['old'],'metadata':{'k':'v'},'expire_in':'1h'}}"));
    JsonNode after = server.get("/v1/pins?owner=*&limit=1000&tag=new&meta.k=v").json();
    for (String kept : List.of("id", "created", "name", "keyed")) {
      assertEquals(before.findValues(kept), after.findValues(kept));
    }
    assertEquals(0, count("owner=*&tag=old"));
    assertTrue(after.at("/pins/0/expire_at").isTextual());
  }

  @Test
  void addingLeavesWhatIsThereAndKeepsTheQuota() {
    server.owners.change("alice", new Quota(301, 0), false);
    String pins =
        Stream.of("0", "x", "y")
            .map(text -> "{'name':'added','cid':'" + TestServer.cid(text) + "'}")
            .collect(Collectors.joining(","));
    assertEquals("done 1 1 1", run("{'action':'add','owner':'alice','pins':[" + pins + "]}"));
    assertEquals(1, count("owner=alice&name=added"));
    assertEquals(
        "quota_exceeded", server.get("/v1/jobs").json().at("/jobs/0/refusals/0/code").asText());
  }

  @Test
  void refusalsLeaveTheOthersAlone() {
    assertEquals(
        "done 0 0 200",
        run("{'action':'change','filter':'owner=bob','change':{'replication_min':9}}"));
    server.owners.change("bob", Quota.UNLIMITED, true);
    assertEquals("done 300 0 200", run("{'action':'remove','filter':'owner=*'}"));
  }

  @Test
  void whatHasFailedIsListedWithItsReasonAndTriedAgain() {
    server
        .services
        .work()
        .acknowledge(
            server.store.page(null, 450).stream()
                .map(pin ->
                    new Command.Acknowledge(
                        pin.cid(), "a", pin.version(), Command.Observation.FAILED, "no route", 0))
                .toList());
    assertEquals(
        "no route",
        server
            .get("/v1/placements?status=pin_error")
            .json()
            .at("/pins/0/placement/error")
            .asText());
    assertEquals(
        450,
        server.get("/v1/pins?owner=*&limit=1000&errors=true").json().findValues("error").size());
    assertEquals("done 450 0 0", run("{'action':'retry','failing':true}"));
    assertEquals(500, server.get("/v1/overview").json().at("/placements/pin_queued").asInt());
  }

  @Test
  void aJobStopsBehindAPage() {
    String job = begin("{'action':'remove','filter':'owner=*'}");
    server.jobs.round();
    server.post(job + "/stop", "");
    assertEquals("stopped 200 0 0", finish(server.jobs, job));
    assertEquals(300, count("owner=*"));
  }

  @Test
  void job_tokenRevokedOrExpired_stopsAfterItsPageAndOthersContinue() {
    Tokens tokens = server.owners.tokens();
    Token revoked = tokens.issue("alice", "", null, null).token();
    Token expiring = tokens.issueForServer("carol", "pin", server.now().plusSeconds(5)).token();
    Token kept = tokens.issue("alice", "", null, null).token();
    List<String> jobs = new ArrayList<>();
    for (Token token : List.of(revoked, expiring, kept)) {
      server.askAs(new Principal("alice", Right.PIN, true, null, token.hash(), TokenLimits.NONE));
      jobs.add(begin("{'action':'change','filter':'owner=alice','change':{'name':'other'}}"));
    }
    server.jobs.round();
    tokens.revoke(revoked.hash());
    server.pass(Duration.ofSeconds(6));
    assertEquals(
        List.of("stopped 200 0 0", "stopped 200 0 0", "done 300 0 0"),
        jobs.stream().map(job -> finish(server.jobs, job)).toList());
    assertEquals(Map.of(), server.services.registry().list("job-orders", "", 1));
  }

  @Test
  void anotherServerGoesOnWhenTheLeaseHasRunOut() {
    String job = begin("{'action':'change','filter':'owner=*','change':{'name':'other'}}");
    server.jobs.round();
    Jobs next = new Jobs(server.services);
    assertEquals("running 200 0 0", finish(next, job));
    server.pass(Duration.ofSeconds(16));
    assertEquals("done 500 0 0", finish(next, job));
  }

  @Test
  void aRestoredStoreDoesNotGoOn() {
    String job = begin("{'action':'remove','filter':'owner=*'}");
    Services old = server.services;
    RestoreMark.set(old.registry(), server.now());
    server.pass(Duration.ofMinutes(1));
    Services restored =
        Services.over(
            old.store(),
            old.registry(),
            new TimedCache(),
            old.settings(),
            Duration.ofDays(1),
            old.clock(),
            new SecureRandom());
    assertEquals("failed 0 0 0", finish(new Jobs(restored), job));
    assertEquals(500, count("owner=*"));
  }

  @Test
  void anOrderThatCouldBeMistakenIsRefused() {
    for (String order :
        List.of(
            "{'action':'remove'}",
            "{'action':'remove','filter':''}",
            "{'action':'remove','filter':'owner=*&tags=old'}",
            "{'action':'remove','filter':'owner=*&status='}",
            "{'action':'remove','filter':'owner=*&cid=,'}",
            "{'action':'remove','filter':'owner=*','owner':'bob'}",
            "{'action':'remove','filter':'owner=*','failing':true}",
            "{'action':'remove','filter':'owner=*','requests':[]}",
            "{'action':'remove','filter':'owner=*','change':{'remove_tags':['old']}}",
            "{'action':'change','filter':'owner=*'}")) {
      assertEquals(400, order(order).status(), order);
    }
    String retry = "{'action':'retry','filter':'owner=*'}";
    IntStream.range(0, 4).forEach(_ -> begin(retry));
    assertEquals("too_many_jobs", order(retry).code());
  }
}
