package dev.pinfold.acceptance.members;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Guide;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's commands for a cluster, with its addresses and ports: setup, monitoring,
/// certificate renewal, and the restore after the loss of all members.
@Tag("members")
class ClusterGuideTest {

  private static final String PAGE = "docs/operations/high-availability.md";
  private static final List<String> MEMBERS = List.of("one", "two", "three");
  private static final Path RULES =
      Folders.repository().resolve("etc/prometheus/pinfold.rules.yml");

  @TempDir Path directory;

  @Test
  void rules_promtool_passesCheckAndTests() throws Exception {

    Programs.run(new ProcessBuilder("promtool", "check", "rules", RULES.toString())).orFail();
    Programs.run(
            new ProcessBuilder(
                "promtool", "test", "rules", RULES.resolveSibling("rules-test.yml").toString()))
        .orFail();
  }

  @Test
  void guide_followedAsWritten_servesRenewsAndRestores() throws Exception {
    // The namespace has no network from which to install it.
    Kubo.program();

    LoopbackNamespace.run(ClusterGuideTest.class, directory);
  }

  /// All processes end with the namespace.
  public static void main(String[] arguments) throws Exception {
    ClusterGuideTest test = new ClusterGuideTest();
    test.directory = Path.of(arguments[0]);
    try (Kubo first = Kubo.startWithGateway();
        Kubo second = Kubo.startWithGateway()) {
      test.follow(first, second);
    }
  }

  private void follow(Kubo first, Kubo second) throws Exception {
    run("for i in 1 2 3; do ip addr add 10.0.0.$i/32 dev lo; done; mkdir -p backup/pinfold");
    Guide guide = new Guide(PAGE, "Bootstrap a cluster");
    run(
        guide.next("cluster init").replace("/mnt/backup", "backup")
            + " --set replicated.election-timeout=3s --set shards.election-timeout=3s --set heartbeat=2s");
    String serve = guide.next("pinfold serve");
    run("cp -r site/one site/two site/three site/agent .");
    List<Process> members = startMembers(serve);
    guide.next("Addresses.Gateway");
    String agent = guide.next("pinfold agent");
    for (Kubo daemon : List.of(first, second)) {
      // The agents share the members' addresses here.
      daemon.run("config", "Addresses.Gateway", "/ip4/0.0.0.0/tcp/" + daemon.gateway().getPort());
      daemon.restart();
      start("agent", agent + " --ipfs " + daemon.api());
    }
    awaitSuccess("pinfold wait && pinfold cluster status");
    run(new Guide("docs/operations/monitoring.md", "Prometheus metrics").next("token create"));
    start("prometheus", prometheus());

    String cid = first.add("before".getBytes(UTF_8));
    awaitSuccess("pinfold pin add " + cid);
    Await.until("both daemons have pinned it", () -> first.isPinned(cid) && second.isPinned(cid));
    try (MongoClient client = mongo()) {
      orders(client).insertOne(new Document("_id", 1));
    }
    awaitGateways(cid, "before");
    checkMonitoring(cid, second);

    String old = Files.readString(directory.resolve("one/server.pem"));
    run(new Guide(PAGE, "Renew certificates").next("cluster renew"));
    run("cp -r site/one site/two site/three site/agent .");
    assertNotEquals(old, Files.readString(directory.resolve("one/server.pem")));
    awaitGateways(cid, "before");

    awaitSuccess("pinfold backup status && pinfold backup content status " + cid);
    for (Process member : members) {
      member.destroyForcibly().waitFor();
    }
    run("rm -r one two three; cp -r site/one site/two site/three .");
    run(
        new Guide("docs/operations/cluster-backups.md", "Restore a lost cluster")
            .next("pinfold restore"));
    startMembers(serve);
    awaitSuccess("pinfold wait && pinfold cluster status");
    try (MongoClient client = mongo()) {
      assertEquals(List.of(new Document("_id", 1)), orders(client).find().into(new ArrayList<>()));
    }
    awaitGateways(cid, "before");
    String later = first.add("after".getBytes(UTF_8));
    awaitSuccess("pinfold pin add " + later);
    Await.until("the agents work for the restored cluster", () -> second.isPinned(later));
    assertTrue(first.isPinned(cid) && second.isPinned(cid));
  }

  private List<Process> startMembers(String serve) throws IOException {
    List<Process> members = new ArrayList<>();
    for (String name : MEMBERS) {
      members.add(start(name, serve.replace("one/", name + "/")));
    }
    return members;
  }

  /// Waits until every member serves the content, with the certificate that is in its directory.
  private void awaitGateways(String cid, String content) throws Exception {
    for (String name : MEMBERS) {
      var certificate = PemContext.certificates(directory.resolve(name + "/server.pem")).getFirst();
      Await.until(
          name + " serves " + cid,
          () -> read(MEMBERS.indexOf(name) + 1, cid),
          response -> response.equals(List.of(content, certificate)));
    }
  }

  /// Returns the body and the server's certificate.
  private List<Object> read(int member, String cid) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().sslContext(trust()).build()) {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(URI.create("https://10.0.0." + member + ":8443/ipfs/" + cid))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      return List.of(response.body(), response.sslSession().orElseThrow().getPeerCertificates()[0]);
    }
  }

  /// Writes the manual's Prometheus configuration, and returns the command that uses it.
  private String prometheus() throws IOException {
    String page = Files.readString(Folders.repository().resolve("docs/operations/monitoring.md"));
    int start = page.indexOf("rule_files:");
    Files.writeString(
        directory.resolve("prometheus.yml"),
        "global: {scrape_interval: 3s, evaluation_interval: 3s}\n"
            + page.substring(start, page.indexOf("```", start)));
    Files.copy(RULES, directory.resolve(RULES.getFileName()));
    return "prometheus --config.file=prometheus.yml --storage.tsdb.path=metrics --web.listen-address=127.0.0.1:9090";
  }

  /// Checks that a fault reaches the rules, and that every rule and panel has data.
  private void checkMonitoring(String cid, Kubo daemon) throws Exception {
    daemon.kill();
    awaitSeries("ALERTS{alertname='PinfoldWarning',alert='daemon_down'}");
    for (String metric :
        Pattern.compile("(?<!:)pinfold_\\w+")
            .matcher(Files.readString(RULES))
            .results()
            .map(found -> found.group())
            .toList()) {
      awaitSeries(metric);
    }
    awaitGateways(cid, "before");
    JsonNode dashboard =
        new JsonMapper()
            .readTree(
                Files.readString(
                    Folders.repository().resolve("etc/grafana/pinfold-overview.json")));
    assertFalse(dashboard.findValues("expr").isEmpty());
    for (JsonNode query : dashboard.findValues("expr")) {
      awaitSeries(query.asText().replace("$job", "pinfold").replace("$__rate_interval", "10m"));
    }
    daemon.restart();
  }

  private static void awaitSeries(String query) throws Exception {
    Http prometheus = Http.at(URI.create("http://127.0.0.1:9090"));
    String path = "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8);
    Await.until(
        query,
        () ->
            !prometheus.untilAnswered("GET", path).expect(200).json().at("/data/result").isEmpty());
  }

  private SSLContext trust() {
    return PemContext.of(null, null, directory.resolve("site/authority.pem"));
  }

  private MongoClient mongo() throws IOException {
    String token = Files.readString(directory.resolve("site/admin.token")).strip();
    return MongoClients.create(
        MongoClientSettings.builder()
            .applyConnectionString(
                new ConnectionString("mongodb://root:" + token + "@10.0.0.1,10.0.0.2,10.0.0.3"))
            .applyToSslSettings(tls -> tls.enabled(true).context(trust()))
            .build());
  }

  private static MongoCollection<Document> orders(MongoClient client) {
    return client.getDatabase("shop").getCollection("orders");
  }

  /// Returns a shell in which the word `pinfold` runs this build.
  private ProcessBuilder shell(String script) {
    ProcessBuilder shell = PinfoldCommand.of(List.of());
    shell.command().addAll(0, List.of("sh", "-ec", script.replace("pinfold ", "\"$@\" "), "sh"));
    shell.environment().put("XDG_CONFIG_HOME", directory.resolve("home").toString());
    return shell.directory(directory.toFile());
  }

  private void run(String script) throws Exception {
    Programs.run(shell(script), List.of(script)).orFail();
  }

  private void awaitSuccess(String script) throws Exception {
    Poll.every(2_000, Await.LIMIT)
        .until(
            script,
            () -> Programs.run(shell(script), List.of(script)),
            ended -> ended.status() == 0);
  }

  private Process start(String name, String command) throws IOException {
    Path log = Folders.target("servers").resolve("cluster-guide-" + name + ".log");
    return shell("exec " + command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }
}
