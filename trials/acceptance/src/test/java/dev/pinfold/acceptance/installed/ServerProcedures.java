package dev.pinfold.acceptance.installed;

import static dev.pinfold.acceptance.installed.Operator.filled;
import static dev.pinfold.acceptance.installed.Operator.upgrading;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Guide;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.installed.DebianSite.Host;
import dev.pinfold.systems.Kubo;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/// The life of a single server, for [ManualProceduresTest].
final class ServerProcedures {
  private static final String RESTORE = "docs/operations/restore.md";

  /// The upgrade notes require TLS or these keys.
  private static final String ALLOW_PLAINTEXT =
      "printf '%s.plaintext: true\\n' cluster pinning admin >>" + Operator.CONFIG;

  private final Operator operator;
  private final Host server;
  private final Host storage;

  private ServerProcedures(DebianSite site, Kubo daemon) throws Exception {
    this.operator = new Operator(daemon);
    this.server = site.start("one");
    this.storage = site.startLocal("storage");
  }

  public static void main(String[] arguments) throws Exception {
    try (Kubo daemon = Kubo.start();
        DebianSite site =
            new DebianSite(
                "manual-server", Path.of(arguments[0]), ReleasedBuild.R_9653F685.packages())) {
      ServerProcedures procedures = new ServerProcedures(site, daemon);
      procedures.install();
      Instant beforeUpgrade = Instant.now();
      procedures.upgrade();
      procedures.returnToRelease(beforeUpgrade);
      procedures.upgradeWhileRunning();
      procedures.restore();
    }
  }

  private void install() throws Exception {
    server.download(true);
    server.run(
        Operator.installation().next("pinfold init").replace("SERVER", DebianSite.address("one")));
    server.run(
        """
        install -d -o pinfold /mnt/backup/pinfold
        printf '\\nbackup.to: /mnt/backup/pinfold/pins\\nmongodb.enabled: true\\n' >>/etc/pinfold/pinfold.yaml
        systemctl restart pinfold
        """);
    server.run(
        new Guide("docs/operations/agents.md", "Start an agent")
            .next("token create")
            .lines()
            .findFirst()
            .orElseThrow());
    server.run("cp join.token $SITE");
    storage.download(true);
    storage.run("cp $SITE/join.token .");
    // The last release has no TLS by default, so its own manual applies.
    operator.startAgent(
        storage,
        Operator.installation(ReleasedBuild.R_9653F685.packages().resolve("../..")),
        "--server http://10.0.0.1:9096");
    operator.check(server);
  }

  private void upgrade() throws Exception {
    server.run(
        filled(upgrading("Single server").next("db checkpoint"))
            .replace("BACKUP", "/var/backups/pinfold")
            .replaceAll("(?m)^pinfold zfs .*", ""));
    Operator.install(server, false);
    server.run(ALLOW_PLAINTEXT);
    Operator.checkFiles(server);
    String check = filled(upgrading("Verify the upgrade").inline("db check"));
    for (String command : List.of(check, check.replace("/pins", "/documents"))) {
      assertTrue(server.run(command).contains("clean"));
    }
    server.run("systemctl start pinfold");
    operator.check(server);
    Operator.checkFiles(server);
  }

  private void returnToRelease(Instant time) throws Exception {
    Guide guide = upgrading("Return to an earlier release");
    server.run(guide.inline("pinfold export"));
    storage.run("systemctl stop pinfold-agent");
    server.run("systemctl stop pinfold");
    Operator.install(server, true);
    server.run("sed -i /^[a-z]*.plaintext:/d " + Operator.CONFIG);
    Operator.assertRejectsStore(server);
    server.run("mkdir /var/backups/upgraded; mv /var/lib/pinfold/* /var/backups/upgraded");
    server.run(filled(guide.inline("pinfold restore")).replace("TIME", time.toString()));
    server.run("systemctl start pinfold");
    server.run(guide.inline("pinfold import"));
    storage.run("systemctl start pinfold-agent");
    afterRestore();
  }

  private void upgradeWhileRunning() throws Exception {
    server.run(ALLOW_PLAINTEXT);
    Operator.install(server, false);
    storage.download(false);
    storage.run("echo PINFOLD_PLAINTEXT=true >>/etc/default/pinfold-agent");
    storage.run("apt install ./pinfold-agent_VERSION_amd64.deb");
    operator.check(server);
    Operator.checkFiles(server);
  }

  private void restore() throws Exception {
    server.run("systemctl stop pinfold; rm -r /var/lib/pinfold/*");
    List<String> commands =
        new Guide(RESTORE, "Restore the whole store").next("backup ls").lines().toList();
    server.run(filled(String.join("\n", commands.subList(0, 2))));
    server.run("systemctl start pinfold");
    afterRestore();
  }

  private void afterRestore() throws Exception {
    server.run(new Guide(RESTORE, "After a restore").next("release-unpins"));
    operator.check(server);
    Operator.checkFiles(server);
  }
}
