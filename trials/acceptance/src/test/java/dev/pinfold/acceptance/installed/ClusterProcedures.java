package dev.pinfold.acceptance.installed;

import static dev.pinfold.acceptance.installed.Operator.filled;
import static dev.pinfold.acceptance.installed.Operator.upgrading;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.pinfold.acceptance.fixtures.Guide;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.installed.DebianSite.Host;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bson.Document;

/// The life of a replicated cluster, for [ManualProceduresTest].
final class ClusterProcedures {
  private static final String PAGE = "docs/operations/high-availability.md";

  /// The members share two cores with other tests.
  private static final String SLOW =
      " --set replicated.election-timeout=3s --set shards.election-timeout=3s --set reallocate-after=0s";

  private final DebianSite site;
  private final Path directory;
  private final Operator operator;

  /// The operator's machine, which is also the storage host.
  private final Host admin;

  private final SequencedMap<String, Host> members = new LinkedHashMap<>();
  private final List<Document> orders = new ArrayList<>();
  private final String init;

  private ClusterProcedures(DebianSite site, Path directory, Kubo daemon) throws Exception {
    this.site = site;
    this.directory = directory;
    this.operator = new Operator(daemon);
    this.admin = site.startLocal("admin");
    this.init = new Guide(PAGE, "Bootstrap a cluster").next("cluster init") + SLOW;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    try (Kubo daemon = Kubo.start();
        DebianSite site =
            new DebianSite("manual-cluster", directory, ReleasedBuild.R_9653F685.packages())) {
      ClusterProcedures procedures = new ClusterProcedures(site, directory, daemon);
      procedures.bootstrap();
      Instant beforeUpgrade = Instant.now();
      procedures.rollingUpgrade();
      procedures.returnToRelease(beforeUpgrade);
      procedures.rollingUpgrade();
      procedures.replaceMember();
      procedures.restore();
    }
  }

  private void bootstrap() throws Exception {
    Operator.install(admin, true);
    admin.run(init + "; cp -r site $SITE; cp site/agent/* .");
    for (String name : DebianSite.SERVERS.subList(0, 3)) {
      provision(name, true);
    }
    // The last release writes directly into the share.
    members.firstEntry().getValue().run("chown pinfold /mnt/backup");
    startAll(serviceRecipe());
    operator.startAgent(
        admin,
        Operator.installation(),
        "--ca /etc/pinfold/authority.pem --server https://10.0.0.1:9096,https://10.0.0.2:9096,https://10.0.0.3:9096");
    addOrder();
    check();
  }

  /// Starts a new machine with the package and the member's directory.
  private Host provision(String name, boolean released) throws Exception {
    Host member = site.start(name);
    members.put(name, member);
    Operator.install(member, released);
    member.run("cp -r $SITE/site/" + name + " .");
    return member;
  }

  private static String serviceRecipe() throws IOException {
    Guide guide = new Guide(PAGE, "Bootstrap a cluster");
    List.of("cluster init", "pinfold serve", "ipfs config", "pinfold agent").forEach(guide::next);
    return guide.next("systemctl");
  }

  /// Runs a script on all members at once, because none is ready without the others.
  private void startAll(String script) throws Exception {
    try (ExecutorService shells = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<String> shell :
          shells.invokeAll(
              members.values().stream()
                  .<Callable<String>>map(
                      member -> () -> member.run(script.replace("one/", member.name() + "/")))
                  .toList())) {
        shell.get();
      }
    }
  }

  private void rollingUpgrade() throws Exception {
    Guide guide = upgrading("Rolling upgrade of a replicated cluster");
    admin.run(guide.inline("backup verify"));
    String status = guide.next("cluster status");
    for (Host member : members.values()) {
      Operator.install(member, false);
      admin.await(status.replace("HOST", DebianSite.address(member.name())));
      operator.pin(admin);
    }
    Operator.install(admin, false);
    check();
  }

  private void returnToRelease(Instant time) throws Exception {
    Guide guide = upgrading("Return to an earlier release");
    admin.run(guide.inline("pinfold export") + "; systemctl stop pinfold-agent");
    Operator.install(admin, true);
    startAll("systemctl stop pinfold");
    for (Host member : members.values()) {
      Operator.install(member, true);
      Operator.assertRejectsStore(member);
      member.run("mkdir /var/backups/upgraded; mv /var/lib/pinfold/* /var/backups/upgraded");
    }
    members
        .firstEntry()
        .getValue()
        .run(filled(guide.inline("pinfold restore")).replace("TIME", time.toString()));
    startAll("systemctl start pinfold");
    admin.await("pinfold cluster status");
    admin.run(guide.inline("pinfold import") + "; systemctl start pinfold-agent");
    admin.run("pinfold backup release-unpins");
    check();
  }

  /// Replaces a dead member with one that the others know by its host name.
  private void replaceMember() throws Exception {
    Guide guide = new Guide("docs/operations/cluster-membership.md", "Procedures");
    Objects.requireNonNull(members.remove("three")).destroy();
    admin.run(
        init.replace("=10.0.0.3", "=10.0.0.3," + guide.inline("four=HOST").replace("HOST", "four"))
            + "; cp -r site $SITE");
    Host four = provision("four", false);
    admin.run(guide.inline("cluster add").replace("HOST", "four"));
    four.run(serviceRecipe().replace("one/", "four/"));
    admin.await(guide.inline("cluster drain").replace("NAME", "three"));
    addOrder();
    check();
  }

  private void restore() throws Exception {
    Guide guide = new Guide("docs/operations/cluster-backups.md", "Restore a lost cluster");
    members.values().forEach(Host::destroy);
    List<String> recipe = serviceRecipe().lines().toList();
    for (String name : List.copyOf(members.keySet())) {
      provision(name, false).run(recipe.getFirst().replace("one/", name + "/"));
    }
    members.firstEntry().getValue().run(filled(guide.next("pinfold restore")));
    startAll(recipe.getLast());
    admin.await(guide.inline("cluster status"));
    admin.run(guide.next("release-unpins"));
    check();
  }

  private void check() throws Exception {
    admin.await("pinfold cluster status");
    try (MongoClient client = mongo()) {
      assertEquals(
          orders, orders(client).find().sort(new Document("_id", 1)).into(new ArrayList<>()));
    }
    operator.check(admin);
    for (Host member : members.values()) {
      Operator.checkFiles(member);
    }
  }

  private void addOrder() throws Exception {
    admin.await("pinfold cluster status");
    orders.add(new Document("_id", orders.size()));
    try (MongoClient client = mongo()) {
      orders(client).insertOne(orders.getLast());
    }
  }

  private MongoClient mongo() throws IOException {
    String token = Files.readString(directory.resolve("site/admin.token")).strip();
    return MongoClients.create(
        MongoClientSettings.builder()
            .applyConnectionString(
                new ConnectionString("mongodb://root:" + token + "@10.0.0.1,10.0.0.2"))
            .applyToSslSettings(tls ->
                tls.enabled(true)
                    .context(PemContext.of(null, null, directory.resolve("site/authority.pem"))))
            .build());
  }

  private static MongoCollection<Document> orders(MongoClient client) {
    return client.getDatabase("shop").getCollection("orders");
  }
}
