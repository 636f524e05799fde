package dev.pinfold.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Follows the upgrade guide from a server and an agent of the last release, with a real daemon.
@Tag("backups")
class UpgradeTest {
  private static final String LOG = "upgrade";

  @TempDir Path directory;
  @AutoClose private IpfsHost host;

  /// The name of each pin, according to the acknowledged requests.
  private final SequencedMap<String, String> ledger = new LinkedHashMap<>();

  private int files;
  private String token = "";

  @BeforeEach
  void startDaemon() throws Exception {
    host = IpfsHost.start("upgrade-host");
  }

  @ParameterizedTest
  @EnumSource
  void upgrade_embeddedStore_keepsThePinsOnTheDaemon(ReleasedBuild release) throws Exception {
    ServerProcess old = runRelease(release);

    upgrade(old, "--set=store-format=5");

    PinfoldCommand.run("db", "check", "--db=" + old.data().resolve("pins")).orFail();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("cassandra")
  void upgrade_keyspace_keepsThePinsOnTheDaemon(ReleasedBuild release) throws Exception {
    String keyspace = "upgrade_" + release.name().toLowerCase(Locale.ROOT);
    String[] options = SharedNode.options(keyspace);
    ServerProcess old = runRelease(release, options);

    upgrade(old, options);

    PinfoldCommand.run(OnCql.command(keyspace, "check")).orFail();
  }

  /// Returns a stopped server. Its agent keeps running.
  private ServerProcess runRelease(ReleasedBuild release, String... options) throws Exception {
    try (ServerProcess old =
        ServerProcess.start(release, LOG, directory.resolve("data"), options)) {
      useRelease(release, old);
      old.stop();
      return old;
    }
  }

  private void useRelease(ReleasedBuild release, ServerProcess old) throws Exception {
    token = old.newOwner("alice");
    host.join(release, old);
    pin(old);
    pin(old);
    replaceOldest(old);
  }

  /// Upgrades the server and then the agent, and changes pins after each step.
  private void upgrade(ServerProcess old, String... options) throws Exception {
    List<String> addresses =
        Stream.of(old.cluster(), old.pinning(), old.admin())
            .map(api -> api.base().getAuthority())
            .toList();
    try (ServerProcess server =
        ServerProcess.start(LOG, old.data(), List.of(), addresses, List.of(options))) {
      checkStore(server);
      replaceOldest(server);

      AgentProcess agent = host.agent();
      agent.kill();
      agent.restart();
      replaceOldest(server);
      checkStore(server);
      server.stop();
    }
  }

  private void pin(ServerProcess server) throws Exception {
    Pinset.of(server).awaitStatus(host.id(), request(server), "pinned");
  }

  private String request(ServerProcess server) throws Exception {
    String name = "file " + files++;
    String cid = host.add(name.getBytes(UTF_8));
    Pinset.of(server).pin(cid, "name", name);
    ledger.put(cid, name);
    return cid;
  }

  private void replaceOldest(ServerProcess server) throws Exception {
    pin(server);
    Pinset.of(server).unpin(ledger.pollFirstEntry().getKey());
    Await.until("the daemon has exactly the ledger's pins", host::held, ledger.keySet()::equals);
  }

  private void checkStore(ServerProcess server) throws Exception {
    Map<String, String> names = new TreeMap<>();
    server.cluster().stream(
        "/allocations", pin -> names.put(pin.path("cid").asText(), pin.path("name").asText()));
    assertEquals(ledger, names);
    server.pinning(token).get("/pins").expect(200);
  }
}
