package dev.pinfold.acceptance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.pinfold.base.tls.PemContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Three members as processes, each in a network namespace of its own. They reach each other over a
/// bridge, whose ports can be cut and slowed; tests reach each over a link that stays.
final class Machines implements AutoCloseable {

  static final int COUNT = 3;

  private static final String TOKEN = "the-admin-token-of-this-test-cluster";

  /// The tests of shard nodes use the networks from this number on.
  private static final int NETS = 128;

  /// The third byte of the client addresses.
  private final int net = claimNet();

  private final String name = "pf" + net;
  private final Path directory;
  private @Nullable Path tokenFile;
  private final ServerProcess[] servers = new ServerProcess[COUNT];

  Machines(Path directory) throws Exception {
    this.directory = directory;
    // The addresses are of the range that is set aside for tests of networks.
    shell(
            """
            ip -n $n link add switch up type bridge
            for i in 0 1 2; do
              ip netns add $n-$i
              ip -n $n link add port$i up master switch type veth peer name members netns $n-$i
              ip link add $n-$i up type veth peer name clients netns $n-$i
              ip address add 198.18.$net.$((4 * i + 1))/30 dev $n-$i
              ip -n $n-$i address add 198.18.$net.$((4 * i + 2))/30 dev clients
              ip -n $n-$i address add 198.19.0.1$i/24 dev members
              for link in lo members clients; do ip -n $n-$i link set $link up; done
            done
            """)
        .orFail();
  }

  /// Creates the namespace of the bridge. Its name reserves the network among concurrent tests.
  private static int claimNet() throws IOException, InterruptedException {
    for (int net = 0; net < NETS; net++) {
      if (Programs.run(new ProcessBuilder("sh", "-c", "ip netns add pf" + net)).status() == 0) {
        return net;
      }
      assumeTrue(
          Files.exists(Path.of("/var/run/netns/pf" + net)),
          "only root with iproute2 can make network namespaces");
    }
    throw new IOException("all test networks in 198.18.0.0/17 are in use");
  }

  private Programs.Ended shell(String script) throws IOException, InterruptedException {
    return Programs.run(
        new ProcessBuilder("sh", "-ec", "n=" + name + " net=" + net + "\n" + script));
  }

  Path data(int member) {
    return directory.resolve("m" + member);
  }

  /// Starts all, with TLS, and waits until all are there.
  ///
  /// @param keys of their configuration, as `KEY=VALUE`
  void start(String log, String... keys) throws Exception {
    String members = "m0=198.19.0.10:9098,m1=198.19.0.11:9098,m2=198.19.0.12:9098";
    Path tls = directory.resolve("tls");
    PinfoldCommand.run("cluster", "certify", "--to", tls.toString(), members).orFail();
    for (int i = 0; i < COUNT; i++) {
      List<String> options =
          new ArrayList<>(
              List.of(
                  "--store",
                  "replicated",
                  "--cluster",
                  members,
                  "--member-tls",
                  tls + "/m" + i,
                  "--set",
                  "open-to-network=true"));
      Stream.of(keys).forEach(key -> options.addAll(List.of("--set", key)));
      String host = host(i);
      if (tokenFile != null) {
        Stream.of(
                "admin.token-file=" + tokenFile,
                "mongodb.enabled=true",
                "mongodb.listen=" + host + ":27017",
                "mongodb.tls.certificate-file=" + tls + "/m" + i + "/tls.crt",
                "mongodb.tls.key-file=" + tls + "/m" + i + "/tls.key")
            .forEach(key -> options.addAll(List.of("--set", key)));
      }
      servers[i] =
          ServerProcess.start(
              log + "-m" + i,
              data(i),
              List.of("ip", "netns", "exec", name + "-" + i),
              List.of(host + ":9094", host + ":9097", host + ":9096"),
              options);
      if (tokenFile != null) {
        servers[i].useAdminToken(TOKEN);
      }
    }
    awaitWhole();
  }

  /// Does the same as [#start], with the MongoDB listener and the admin token that it requires.
  void startWithDocuments(String log, String... keys) throws Exception {
    tokenFile = Files.writeString(directory.resolve("admin.token"), TOKEN);
    start(log, keys);
  }

  private String host(int member) {
    return "198.18." + net + "." + (4 * member + 2);
  }

  /// Returns a MongoDB driver that uses all members, and does not wait long for a faulty one.
  MongoClient driver() {
    String hosts =
        IntStream.range(0, COUNT)
            .mapToObj(i -> host(i) + ":27017")
            .collect(Collectors.joining(","));
    SSLContext trust = PemContext.of(null, null, directory.resolve("tls/ca.crt"));
    return MongoClients.create(
        MongoClientSettings.builder()
            .applyConnectionString(
                new ConnectionString(
                    "mongodb://root:"
                        + TOKEN
                        + "@"
                        + hosts
                        + "/?socketTimeoutMS=8000&heartbeatFrequencyMS=2000"))
            // The certificate names the member's address on the other network.
            .applyToSslSettings(
                tls -> tls.enabled(true).context(trust).invalidHostNameAllowed(true))
            .build());
  }

  /// Runs a command against the leader's admin API.
  Programs.Ended command(String... words) throws Exception {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--server", server(awaitWhole()).admin().base().toString()));
    if (tokenFile != null) {
      all.addAll(List.of("--token-file", tokenFile.toString()));
    }
    return PinfoldCommand.run(all.toArray(String[]::new));
  }

  ServerProcess server(int member) {
    return servers[member % COUNT];
  }

  JsonNode status(int member) throws Exception {
    return server(member).admin().get("/v1/cluster").expect(200).json();
  }

  /// Waits until all are there, and name one leader.
  ///
  /// @return that
  int awaitWhole() throws Exception {
    List<JsonNode> said =
        Await.until(
            "all are there",
            () -> {
              Thread.sleep(100);
              return List.of(status(0), status(1), status(2));
            },
            all ->
                all.stream()
                    .allMatch(
                        one ->
                            one.path("alerts").isEmpty()
                                && one.at("/documents/alerts").isEmpty()
                                && one.path("leader").equals(all.getFirst().path("leader"))));
    return Integer.parseInt(said.getFirst().path("leader").asText().substring(1));
  }

  /// Fails unless all have the same database.
  void compare() throws Exception {
    command("cluster", "compare").orFail();
  }

  /// Drops all that a member and the others send each other.
  void cut(int member) throws Exception {
    shell("ip -n $n link set port" + member + " nomaster").orFail();
  }

  void mend(int member) throws Exception {
    shell("ip -n $n link set port" + member + " master switch").orFail();
  }

  /// Lets what is sent to a member wait in a queue for up to a tenth of a second, or no longer.
  void slow(int member, boolean slow) throws Exception {
    shell(
            "tc -n $n qdisc replace dev port"
                + member
                + " root "
                + (slow ? "tbf rate 2mbit burst 1600 latency 100ms" : "pfifo"))
        .orFail();
  }

  @Override
  public void close() throws IOException {
    try {
      for (ServerProcess server : servers) {
        if (server != null) {
          server.kill();
        }
      }
      shell(
              "for i in 0 1 2; do ip link delete $n-$i; ip netns delete $n-$i; done; ip netns delete $n")
          .orFail();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while closing", e);
    }
  }
}
