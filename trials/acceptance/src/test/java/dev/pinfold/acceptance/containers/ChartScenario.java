package dev.pinfold.acceptance.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.base.tls.PemContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.bson.Document;

/// Installs and upgrades the Helm chart. Kubernetes' own controller replaces the pods, paced only
/// by their probes.
final class ChartScenario {
  private static final List<String> MEMBERS = List.of("ha-server-0", "ha-server-1", "ha-server-2");

  private final Path directory;
  private final ControlPlane cluster;
  private final PodRunner pods;

  private ChartScenario(Path directory) throws Exception {
    this.directory = directory;
    Network network = new Network(directory);
    // The MongoDB driver resolves the pods' names too.
    Network.shell("mount --bind \"$1\" /etc/hosts", network.add("client").hostsFile());
    cluster = new ControlPlane(directory);
    pods = new PodRunner(directory, network, cluster);
    Files.writeString(
        directory.resolve("values.yaml"),
        """
        server: {image: server}
        agent: {image: agent}
        kubo: {image: kubo, config: %s}
        backup: {to: /backup, existingSecret: backup, content: true}
        """
            .formatted(Content.offlineKubo()));
    cluster
        .run(
            "kubectl create secret generic backup --from-literal=backup.key=$(openssl rand -hex 32)")
        .orFail();
  }

  public static void main(String[] arguments) throws Exception {
    Security.setProperty("networkaddress.cache.ttl", "0");
    ChartScenario scenario = new ChartScenario(Path.of(arguments[0]));
    scenario.runThreeMembers();
    scenario.uninstall("ha");
    scenario.runSingleServer();
    scenario.rejectMistakes();
  }

  private Programs.Ended install(String release, String values) throws Exception {
    return cluster.run(
        "helm install "
            + release
            + " \"$CHART\" -f values.yaml --set backup.existingClaim=backup-"
            + release
            + ","
            + values);
  }

  private Programs.Ended upgrade(String values) throws Exception {
    return cluster.run("helm upgrade ha \"$CHART\" --reuse-values --set " + values);
  }

  private static void assertRejected(String reason, Programs.Ended ended) {
    assertTrue(ended.expect(1).errors().contains(reason), ended::toString);
  }

  private void rejectMistakes() throws Exception {
    cluster.run("helm lint --strict \"$CHART\" -f values.yaml --set backup.to=").orFail();
    // This shows that the namespace enforces the level under which the chart's pods are admitted.
    assertRejected(
        "violates PodSecurity \"restricted",
        cluster.run("kubectl run unrestricted --image server"));
    assertRejected("members", install("wrong", "members=2"));
    assertRejected("document", install("wrong", "document.enabled=true"));
    assertRejected("needs backup.existingSecret", install("wrong", "backup.existingSecret="));
    assertRejected(
        "gc.watermark in both",
        install("wrong", "config.gc.watermark=70,'config.gc\\.watermark=60'"));
    assertRejected("no storage pod: typo", install("wrong", "swarm.announce.typo={/dns4/a/tcp/1}"));
  }

  private void runSingleServer() throws Exception {
    // Kubo does not start if a nested key replaces its whole section Datastore.
    install(
            "one",
            "storage.replicas=1,podSecurityContext.runAsUser=12345,config.gc.watermark=70,"
                + "kubo.config.Datastore.BloomFilterSize=1048576")
        .orFail();
    pods.awaitRollout();
    awaitServed(Content.pin(pods.container("one-server-0")), "one", 1);
    assertEquals(401, PodRunner.status("https://one-server-0:9096/v1/peers"));
    assertEquals(401, PodRunner.status("https://one-server-0:9094/pins"));
    assertEquals(403, PodRunner.status("http://one-storage-0:5001/api/v0/id"));
    addPublicGroup();
  }

  private void addPublicGroup() throws Exception {
    String create =
        "cd /var/lib/pinfold/tmp && pinfold token create --join --tag tier=cold --to join.token >&2 && cat join.token";
    Files.writeString(
        directory.resolve("join.token"),
        pods.container("one-server-0").exec(List.of("sh", "-c", create)).orFail().output());
    cluster.run("kubectl create secret generic cold --from-file=join.token").orFail();
    String address = "/ip4/127.0.0.9/tcp/4001";
    cluster
        .run(
            "helm upgrade one \"$CHART\" --reuse-values --set storage.groups.cold.replicas=1,"
                + "storage.groups.cold.joinSecret=cold,swarm.serviceType=NodePort,"
                + "swarm.announce.one-storage-cold-0={"
                + address
                + "}")
        .orFail();
    pods.awaitRollout();
    assertEquals(
        "one-storage-cold-0", endpoints("one-storage-cold-0").at("/0/targetRef/name").asText());
    String peers =
        pods.container("one-server-0")
            .exec(List.of("pinfold", "peer", "ls", "--json"))
            .orFail()
            .output();
    assertEquals(
        1,
        peers
            .lines()
            .filter(peer -> peer.contains("\"tier\":\"cold\"") && peer.contains(address))
            .count(),
        peers);
  }

  private void uninstall(String release) throws Exception {
    JsonNode credentials = secret(release + "-credentials");
    cluster.run("helm uninstall " + release + "; kubectl delete pods --all --wait=false").orFail();
    pods.synchronize();
    assertEquals(credentials, secret(release + "-credentials"));
  }

  private void runThreeMembers() throws Exception {
    // A busy machine must not cause elections, because the leader's readiness differs.
    install("ha", "members=3,'config.replicated\\.election-timeout=3s'").orFail();
    pods.awaitRollout();
    Content content = Content.pin(pods.container("ha-server-1"));
    awaitServed(content, "ha", 3);
    awaitAllowedDisruptions(1);
    assertRejected("members cannot be changed", upgrade("members=1"));

    // The shards cannot start before the last member has restarted.
    JsonNode api = secret("ha-api-tls");
    upgrade("documents.enabled=true,hostNames={pins.test}").orFail();
    pods.awaitRollout();
    assertEquals(api.get("ca.crt"), secret("ha-api-tls").get("ca.crt"));
    assertNotEquals(api.get("tls.crt"), secret("ha-api-tls").get("tls.crt"));

    List<JsonNode> secrets = secrets();
    rollWhileWriting();
    assertEquals(secrets, secrets());
    awaitServed(content, "ha", 3);
    breakShards();
  }

  private void rollWhileWriting() throws Exception {
    Container first = pods.container("ha-server-0");
    pods.runUntil(
        "the shards exist",
        () -> first.exec(List.of("pinfold", "cluster", "status")).status() == 0);
    try (MongoClient client = driver()) {
      MongoCollection<Document> orders = client.getDatabase("shop").getCollection("orders");
      orders.insertOne(new Document("_id", 0));
      AtomicBoolean finished = new AtomicBoolean();
      FutureTask<Long> writer =
          new FutureTask<>(() -> {
            long written = 1;
            while (!finished.get()) {
              orders.insertOne(new Document("_id", written++));
              Thread.sleep(100);
            }
            return written;
          });
      Thread.startVirtualThread(writer);
      upgrade("config.lease=6m,agent.args={--pins=5}").orFail();
      pods.awaitRollout();
      finished.set(true);
      assertNotEquals(first.host, pods.container("ha-server-0").host);
      assertEquals(writer.get(), orders.countDocuments());
    }
  }

  /// Makes the replicas unreadable on one member after the other, and restarts it.
  private void breakShards() throws Exception {
    restartWithoutShards("ha-server-2");
    List<String> wait = List.of("pinfold", "wait", "--shards", "--timeout", "0");
    pods.runUntil(
        "the member names the replica",
        () ->
            pods.container("ha-server-2")
                .exec(wait)
                .errors()
                .contains("shard 1 has not caught up"));
    assertFalse(pods.isReady("ha-server-2"));
    awaitAllowedDisruptions(0);

    // A running member stays ready when its shards lose their majority.
    restartWithoutShards("ha-server-1");
    pods.runUntil("the intact member is ready", () -> pods.isReady("ha-server-0"));

    restartWithoutShards("ha-server-0");
    pods.runUntil("only the leader is ready", () -> endpoints("ha").size() == 1);
    Content.pin(pods.container(endpoints("ha").at("/0/targetRef/name").asText()));
  }

  private void restartWithoutShards(String member) throws Exception {
    pods.replace(
        member, () -> cluster.run("chmod 0 data-" + member + "/shards/copies/shard-1-*").orFail());
    pods.runUntil(
        member + " serves pins again",
        () -> PodRunner.status("https://" + member + ":9096/health/ready") == 200);
  }

  private void awaitAllowedDisruptions(int count) throws Exception {
    pods.runUntil(
        "the budget allows " + count + " disruptions",
        () ->
            cluster
                .run("kubectl get pdb ha-server -o jsonpath={.status.disruptionsAllowed}")
                .orFail()
                .output()
                .equals(String.valueOf(count)));
  }

  private JsonNode endpoints(String service) throws Exception {
    return cluster.get("endpoints/" + service).at("/subsets/0/addresses");
  }

  /// Reads content through every endpoint of the gateway's Service.
  private void awaitServed(Content content, String release, int servers) throws Exception {
    String service = release + "-gateway";
    pods.runUntil("the Service has all endpoints", () -> endpoints(service).size() == servers);
    JsonNode port = cluster.get("endpoints/" + service).at("/subsets/0/ports/0/port");
    for (JsonNode endpoint : endpoints(service)) {
      content.awaitAt(endpoint.required("ip").asText() + ":" + port);
    }
  }

  private JsonNode secret(String name) throws Exception {
    return cluster.get("secrets/" + name).required("data");
  }

  private List<JsonNode> secrets() throws Exception {
    return List.of(secret("ha-credentials"), secret("ha-api-tls"), secret("ha-member-tls"));
  }

  private MongoClient driver() throws Exception {
    Path ca =
        Files.write(
            directory.resolve("ca.crt"), secret("ha-api-tls").required("ca.crt").binaryValue());
    String token =
        new String(secret("ha-credentials").required("admin.token").binaryValue(), UTF_8);
    String hosts =
        MEMBERS.stream()
            .map(member -> member + ".ha-server.pins.svc.cluster.local")
            .collect(Collectors.joining(","));
    return MongoClients.create(
        MongoClientSettings.builder()
            .applyConnectionString(new ConnectionString("mongodb://root:" + token + "@" + hosts))
            .applyToSslSettings(tls -> tls.enabled(true).context(PemContext.of(null, null, ca)))
            .build());
  }
}
