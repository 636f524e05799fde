package dev.pinfold.acceptance.ipfscluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.systems.Kubo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the steps of `oracle-cases.txt` against IPFS Cluster and Pinfold, each with three Kubo
/// daemons. Exit codes, output, the pinset and the daemons' pins must be equal, unless the step
/// names a difference that the documentation lists.
@Tag("daemons")
class ClusterOracleTest {

  private static final String PAGE = "docs/reference/ipfs-cluster-compatibility.md";
  private static final int PEERS = 3;

  /// The differences in wording or form that many steps show, by their names in the documentation.
  /// Each removes the difference from a result.
  private static final Map<String, Map<String, String>> GENERAL =
      Map.of(
          "peer-addresses",
          Map.of(
              " / - /ip4/ADDRESS/p2p/\\$PEER\\d", "",
              "\"/ip4/ADDRESS/p2p/\\$PEER\\d\",?", ""),
          "private-addresses",
          Map.of(",\"ipfs_(peer_)?addresses\":\\[[^]]*]", ""),
          "user-allocations",
          Map.of("(?<=\"user_allocations\":)\\[[^]]*]", "null"),
          "pinning-reason",
          Map.of("(?<=PINNING): searching for a provider", ""),
          "pinning-responses",
          Map.of(
              "^status 202", "status 200",
              "\"delegates\":\\[[^]]*]", "\"delegates\":[]",
              "\"info\":\\{\"source\":[^}]*},", "",
              "\"requestid\":\"[^\"]*\"", "\"requestid\":ID"),
          "pinning-size",
          Map.of("\"info\":\\{\"dag_size\":\"\\d+\"},", ""),
          "pinning-errors",
          Map.of("\\{\"error\":\\{.*", "ERROR"),
          "proxy-names",
          Map.of("\"Name\":\"\",(?=\"Type\")", ""));

  @Test
  void pinfoldBehavesLikeIpfsCluster(@TempDir Path directory) throws Exception {
    IpfsCluster.assumeInstalled();
    LoopbackNamespace.run(Comparison.class, directory);
  }

  @Test
  void theDocumentationListsExactlyTheDifferencesThatTheStepsShow() throws Exception {
    Set<String> shown = new TreeSet<>(GENERAL.keySet());
    OracleCase.all().stream()
        .map(OracleCase::difference)
        .filter(Objects::nonNull)
        .forEach(difference -> shown.add(difference.name()));
    String page = Files.readString(Folders.repository().resolve(PAGE));
    assertEquals(shown, new TreeSet<>(matches("(?m)^\\| <a id=\"([a-z-]+)\"></a>", page)));
  }

  @Test
  void theStepsUseEveryCommandAndFlagOfTheClient() throws Exception {
    IpfsCluster.assumeInstalled();
    List<String> steps =
        OracleCase.all().stream()
            .filter(step -> step.kind().equals("ctl"))
            .map(step -> " " + String.join(" ", step.arguments()) + " ")
            .toList();
    List<String> commands =
        new ArrayList<>(matches("(?m)^ipfs-cluster-ctl (.+)$", help("commands")));
    assertTrue(commands.contains("pin add"), commands::toString);
    commands.add("");
    List<String> unused = new ArrayList<>();
    for (String command : commands) {
      String words = (" " + command + " ").replace("  ", " ");
      List<String> flags = new ArrayList<>(List.of(""));
      if (!command.equals("help")) {
        flags.addAll(matches("(?m)^ +(--[a-z-]+)", help((command + " --help").strip())));
      }
      // Every step uses --host, and --help never reaches a server.
      flags.removeAll(command.isEmpty() ? List.of("--host", "--help") : List.of("--help"));
      for (String flag : flags) {
        if (steps.stream().noneMatch(step -> step.contains(words) && step.contains(flag + " "))) {
          unused.add(command + " " + flag);
        }
      }
    }
    assertEquals(List.of(), unused);
  }

  private static String help(String arguments) throws Exception {
    return Programs.run(new ProcessBuilder(("ipfs-cluster-ctl " + arguments).split(" ")))
        .orFail()
        .output();
  }

  private static List<String> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }

  /// The part of the test that runs in the namespace. Its processes end with the namespace.
  static final class Comparison {

    private final Path directory;
    private final IpfsCluster cluster;
    private final ServerProcess server;
    private final OracleSubject oracle;
    private final OracleSubject pinfold;
    private final List<String> failures = new ArrayList<>();
    private boolean secured;

    public static void main(String[] arguments) throws Exception {
      System.setProperty("jdk.httpclient.allowRestrictedHeaders", "connection");
      Comparison comparison = new Comparison(Path.of(arguments[0]));
      for (OracleCase step : OracleCase.all()) {
        assertDoesNotThrow(() -> comparison.run(step), step::toString);
      }
      assertEquals(0, comparison.failures.size(), "steps with unexpected results");
    }

    private Comparison(Path directory) throws Exception {
      this.directory = directory;
      List<Kubo> clusterDaemons = IpfsCluster.daemons(PEERS);
      cluster = new IpfsCluster("oracle", directory, clusterDaemons);
      cluster.start();
      List<Kubo> daemons = IpfsCluster.daemons(PEERS);
      Files.writeString(directory.resolve("pinfold.yaml"), "{}");
      server =
          ServerProcess.start(
              "oracle",
              directory.resolve("data"),
              "--config=" + directory.resolve("pinfold.yaml"),
              "--set=ipfs.add-api=" + daemons.getFirst().api(),
              "--set=ipfs-proxy.enabled=true",
              "--set=ipfs-proxy.listen=127.0.0.1:19095");
      for (int i = 0; i < PEERS; i++) {
        AgentProcess.start(
            "peer" + i,
            server.admin().base(),
            daemons.get(i).api(),
            "--peer=" + cluster.ids().get(i),
            "--tag=group=default");
      }
      oracle =
          subject(
              "oracle",
              clusterDaemons,
              IpfsCluster.http(0, 9094),
              IpfsCluster.http(0, 9095),
              IpfsCluster.http(0, 9097));
      String token =
          server.admin().post("/v1/owners/cluster/tokens", "{}").json().path("token").asText();
      pinfold =
          subject("pinfold", daemons, server.cluster(), server.proxy(), server.pinning(token));
      cluster.awaitMetrics(IpfsCluster.http(0, 9094));
      cluster.awaitMetrics(server.cluster());
    }

    /// Creates the files that the steps add, and stores on all daemons the content that they pin.
    private OracleSubject subject(
        String name, List<Kubo> kubos, Http rest, Http proxy, Http pinning) throws Exception {
      Path files =
          Files.createDirectories(directory.resolve(name).resolve("tree/inner")).resolve("../..");
      for (String file :
          List.of("a.txt", "b.txt", "tree/c.txt", "tree/.hidden", "tree/inner/d.txt")) {
        Files.writeString(files.resolve(file), (file + "\n").repeat(100));
      }
      Map<String, String> cids = new HashMap<>(Map.of("$NOWHERE", Cids.of("nowhere")));
      Kubo first = kubos.getFirst();
      for (String content : List.of("ONE", "TWO", "THREE")) {
        cids.put("$" + content, first.add(content.getBytes(UTF_8)));
      }
      cids.put("$TREE", first.run("add", "-Qr", "--pin=false", files.resolve("tree").toString()));
      String archived = first.add("archived".getBytes(UTF_8));
      Files.write(files.resolve("a.car"), first.pipe(new byte[0], "dag", "export", archived));
      return new OracleSubject(
          files,
          kubos,
          cluster.ids(),
          Map.of("rest", rest, "proxy", proxy, "pinning", pinning),
          cids);
    }

    private void run(OracleCase step) throws Exception {
      switch (step.kind()) {
        case "reset" -> {
          oracle.reset();
          pinfold.reset();
        }
        case "collect" -> {
          oracle.collectGarbage();
          pinfold.collectGarbage();
        }
        case "await-pinning" -> {
          oracle.awaitPinning();
          pinfold.awaitPinning();
        }
        case "secure" -> secure();
        default -> compare(step);
      }
    }

    private void compare(OracleCase step) throws Exception {
      FutureTask<String> running = new FutureTask<>(result(oracle, step));
      Thread.ofPlatform().daemon().start(running);
      String actual = result(pinfold, step).call();
      String expected = running.get();
      OracleCase.Difference difference = step.difference();
      String failure = "";
      if (actual.equals(expected)) {
        failure = difference == null ? "" : "no longer shows the difference " + difference.name();
      } else if (difference == null) {
        failure = "shows an unlisted difference";
      } else if (!difference.pinfold().matcher(actual).matches()) {
        failure = "does not match " + difference.pinfold();
      }
      if (!failure.isEmpty()) {
        failures.add(step.toString());
        System.out.printf(
            "%n== %s%n%s%n-- IPFS Cluster%n%s%n-- Pinfold%n%s%n", step, failure, expected, actual);
      }
    }

    private Callable<String> result(OracleSubject subject, OracleCase step) {
      return () -> {
        String result = (subject.run(step) + "\n" + (secured ? "" : subject.settle())).strip();
        for (Map<String, String> replacements : GENERAL.values()) {
          for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            result = result.replaceAll(replacement.getKey(), replacement.getValue());
          }
        }
        return result;
      };
    }

    /// Restarts both systems with TLS and a password on the REST API.
    private void secure() throws Exception {
      Authority.Pair pair =
          Authority.make(Instant.now()).vouch(List.of("127.0.0.1"), Instant.now());
      Path certificate = Files.writeString(directory.resolve("certificate"), pair.certificate());
      Path key = Files.writeString(directory.resolve("key"), pair.key());
      cluster.close();
      cluster.configure(
          0,
          config ->
              config
                  .withObject("/api/restapi")
                  .put("ssl_cert_file", certificate.toString())
                  .put("ssl_key_file", key.toString())
                  .putObject("basic_auth_credentials")
                  .put("alice", "a-long-password"));
      cluster.start();
      server.stop();
      Files.writeString(
          directory.resolve("pinfold.yaml"),
          """
          cluster:
            credentials: {alice: a-long-password}
            shared-owner: true
            tls: {certificate-file: %s, key-file: %s}
          """
              .formatted(certificate, key));
      server.restart();
      secured = true;
    }
  }
}
