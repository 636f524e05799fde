package dev.pinfold.acceptance.installed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/// The package for storage hosts, which has only some of the libraries and Java modules.
@Tag("packages")
@EnabledIf("dev.pinfold.acceptance.installed.Machine#isPossible")
@Timeout(900)
class AgentPackageTest {

  /// Starts a server from the archive, outside the installed package.
  private static final String SERVE =
      """
      cd /tmp
      tar -xzf /srv/packages/pinfold-[0-9]*-linux-*.tar.gz
      mv pinfold-[0-9]* server
      # A read-only directory saves the time to create class archives.
      mount --bind -o ro server server
      export HOME=/tmp PINFOLD_CLUSTER_LISTEN=127.0.0.1:0 PINFOLD_PINNING_LISTEN=127.0.0.1:0 PINFOLD_ADMIN_LISTEN=127.0.0.1:0
      : >out
      server/bin/pinfold serve --data data --json >out 2>err &
      until grep -q admin out; do kill -0 $! || { cat err; exit 1; }; sleep 0.1; done
      unset PINFOLD_CLUSTER_LISTEN PINFOLD_PINNING_LISTEN PINFOLD_ADMIN_LISTEN
      admin=$(sed -E 's/.*"admin":"([^"]*)".*/\\1/' out)
      cluster=$(sed -E 's/.*"cluster":"([^"]*)".*/\\1/' out)
      pinning=$(sed -E 's/.*"pinning":"([^"]*)".*/\\1/' out)
      """;

  @Test
  void itIsSmallerThan45Megabytes() throws IOException {
    assertTrue(Files.size(Made.matching("pinfold-agent_*.deb")) < 45_000_000);
    assertTrue(Files.size(Made.matching("pinfold-agent-*.tar.gz")) < 45_000_000);
  }

  @Test
  void itsAgentAndFollowerPinOnADaemon() throws Exception {
    try (Machine machine = Machine.begin(Made.PACKAGES);
        Kubo daemon = Kubo.start()) {
      machine.run("dpkg -i /srv/packages/pinfold-agent_*.deb");
      String cid = daemon.add("content".getBytes(UTF_8));
      String mirrored = daemon.add("mirrored".getBytes(UTF_8));
      String log =
          machine.run(
              SERVE
                  + """
                  server/bin/pinfold token create --admin $admin --join --to join.token
                  pinfold agent --server $admin --ipfs %1$s --join-token-file join.token >agent.log 2>&1 &
                  until server/bin/pinfold pin add --wait --host $cluster %2$s | grep pinned; do kill -0 $! || break; done
                  kill $!
                  wait $! || { cat agent.log; exit 1; }
                  cat agent.log

                  server/bin/pinfold pin add --host $cluster %3$s
                  server/bin/pinfold publish add all --all --admin $admin
                  pinfold doctor --ipfs %1$s >/dev/null
                  pinfold follow $pinning/pinsets/all --ipfs %1$s --once
                  """
                      .formatted(daemon.api(), cid, mirrored));
      assertTrue(daemon.isPinned(cid) && daemon.isPinned(mirrored), log);
      assertFalse(log.contains("NoClassDefFoundError") || log.contains("SLF4J"), log);

      assertTrue(machine.run("pinfold --help && pinfold version").contains("follow"));
      assertTrue(machine.run("! pinfold serve").contains("install the package pinfold"));
      assertEquals("", machine.run("dpkg --verify pinfold-agent"));
      assertTrue(
          machine
              .run("zcat /usr/share/doc/pinfold-agent/{changelog,THIRD-PARTY-LICENSES}.gz")
              .contains("info.picocli:picocli"));
      machine.run("dpkg -P pinfold-agent && test ! -e /usr/lib/pinfold && test ! -e /etc/pinfold");
    }
  }

  @Test
  void replacingOnePackageWithTheOtherLosesNothing() throws Exception {
    try (Machine machine = Machine.begin(Made.PACKAGES)) {
      machine.run(
          """
          dpkg -i /srv/packages/pinfold-agent_*.deb
          mkdir /var/lib/pinfold-agent
          touch /etc/pinfold/join.token /var/lib/pinfold-agent/token
          echo AGENT_OPTIONS=mine >>/etc/default/pinfold-agent
          kept() {
            test -f /etc/pinfold/join.token
            test -f /var/lib/pinfold-agent/token
            grep -q mine /etc/default/pinfold-agent
            getent passwd pinfold
          }

          dpkg -i /srv/packages/pinfold_*.deb
          touch /var/lib/pinfold/pins
          dpkg -P pinfold-agent
          kept
          test -f /var/lib/pinfold/pins

          dpkg -i /srv/packages/pinfold-agent_*.deb
          test -f /var/lib/pinfold/pins
          dpkg -P pinfold
          kept
          """);
      assertTrue(machine.run("pinfold agent --help").contains("--server"));
    }
  }
}
