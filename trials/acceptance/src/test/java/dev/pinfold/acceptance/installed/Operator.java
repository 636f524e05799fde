package dev.pinfold.acceptance.installed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Guide;
import dev.pinfold.acceptance.installed.DebianSite.Host;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/// The steps that the procedures of a server and of a cluster share, and a ledger of the pins that
/// were acknowledged.
final class Operator {
  static final String CONFIG = "/etc/pinfold/pinfold.yaml";

  private final Kubo daemon;
  private final Set<String> ledger = new TreeSet<>();

  Operator(Kubo daemon) {
    this.daemon = daemon;
  }

  static Guide installation() throws IOException {
    return installation(Folders.repository());
  }

  static Guide installation(Path checkout) throws IOException {
    return new Guide(
        checkout.resolve("docs/getting-started/installation.md").toString(), "Debian and Ubuntu");
  }

  static Guide upgrading(String heading) throws IOException {
    return new Guide("docs/operations/upgrading.md", heading);
  }

  /// Replaces the manual's placeholders for the paths of the Debian package.
  static String filled(String commands) {
    return commands
        .replaceAll("--config (FILE|(one/)?pinfold.yaml)", "--config " + CONFIG)
        .replace("DATA", "/var/lib/pinfold");
  }

  /// Installs the package `pinfold` of the last release or of this build, over any other.
  static void install(Host host, boolean released) throws Exception {
    host.download(released);
    host.run(installation().next("apt install").lines().findFirst().orElseThrow());
    assertEquals(
        released,
        !host.run("pinfold --help").contains("confirm-clock"),
        "the other version is installed");
  }

  /// Follows the installation of an agent. The files that it names must be on the host.
  ///
  /// @param guide the section of a manual on Debian
  void startAgent(Host host, Guide guide, String options) throws Exception {
    guide.next("pinfold init");
    String edit =
        "editor() { echo 'AGENT_OPTIONS=%s --ipfs %s --join-token-file /etc/pinfold/join.token' >>$1; }\n"
            .formatted(options, daemon.api());
    // The condition "unless pinfold is installed" is a comment there.
    String skip = host.run("command -v pinfold || true").isEmpty() ? "" : "apt() { :; }\n";
    host.run(edit + skip + guide.next("pinfold-agent"));
  }

  /// Pins a new file, and waits until the daemon has pinned it.
  void pin(Host client) throws Exception {
    String cid = daemon.add(("file " + ledger.size()).getBytes(UTF_8));
    client.await("pinfold pin add " + cid);
    ledger.add(cid);
    Await.until("the daemon has pinned " + cid, () -> daemon.isPinned(cid));
  }

  /// Checks that no pin is lost, that new ones are performed, and that the backup can be restored.
  void check(Host client) throws Exception {
    client.await("pinfold wait");
    assertEquals(ledger, Set.copyOf(client.run("pinfold pin ls -o name").lines().toList()));
    pin(client);
    assertEquals(ledger, Set.copyOf(daemon.pins()));
    client.await("pinfold backup status");
    client.run("pinfold backup verify");
  }

  /// Runs the check of the configuration, and looks for files that the service cannot use.
  static void checkFiles(Host server) throws Exception {
    server.run(filled(upgrading("Verify the upgrade").inline("pinfold doctor")));
    assertEquals("", server.run("find /var/lib/pinfold /mnt/backup/* ! -user pinfold"));
  }

  /// Checks that the installed release rejects the upgraded store. A single server then exits,
  /// while a member keeps running outside its cluster.
  static void assertRejectsStore(Host server) throws Exception {
    server.run("systemctl start pinfold || true");
    server.await("tail -n 20 /var/log/units/pinfold.log | grep 'but this version supports'");
    server.run("systemctl stop pinfold");
  }
}
