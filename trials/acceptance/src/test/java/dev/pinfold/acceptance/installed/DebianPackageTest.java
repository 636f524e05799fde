package dev.pinfold.acceptance.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;

/// The life of the package on one machine, from its installation to its end.
@Tag("packages")
@EnabledIf("dev.pinfold.acceptance.installed.Machine#isPossible")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DebianPackageTest {

  private static final String CID = "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi";

  /// As the unit starts it, but for the addresses; says where the cluster API is.
  private static final String SERVE =
      """
      cd /
      export PINFOLD_CLUSTER_LISTEN=127.0.0.1:0 PINFOLD_PINNING_LISTEN=127.0.0.1:0 PINFOLD_ADMIN_LISTEN=127.0.0.1:0
      command=$(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/pinfold.service)
      : >/tmp/out
      setpriv --reuid pinfold --regid pinfold --init-groups $command --instant-peers 1 >/tmp/out 2>/tmp/err &
      echo $! >/tmp/pid
      until grep -q 'IPFS Cluster API' /tmp/out; do kill -0 $(</tmp/pid) || { cat /tmp/err; exit 1; }; sleep 0.1; done
      sed -n 's/.*IPFS Cluster API *//p' /tmp/out >/tmp/address
      """;

  private static final String END = "\nkill $(</tmp/pid)\nwait $(</tmp/pid)\n";

  private static Machine machine;

  @BeforeAll
  static void begin() throws IOException {
    machine = Machine.begin(Made.PACKAGES);
  }

  @AfterAll
  static void end() {
    if (machine != null) {
      machine.close();
    }
  }

  @Test
  @Order(1)
  void itServesAsAUserOfItsOwnAndEndsWithSuccess() throws Exception {
    machine.run("dpkg -i /srv/packages/pinfold_*.deb");
    String pinned =
        machine.run(SERVE + "pinfold pin add --wait --host $(</tmp/address) " + CID + END);
    assertTrue(pinned.contains("pinned"), pinned);
    assertEquals(
        "pinfold pinfold 750\n", machine.run("stat -c '%U %G %a' /var/lib/pinfold").strip() + "\n");
  }

  @Test
  @Order(2)
  void systemdTakesTheUnits() throws Exception {
    assertEquals(
        "",
        machine.run(
            "! command -v systemd-analyze >/dev/null"
                + " || systemd-analyze verify --man=no /usr/lib/systemd/system/pinfold*.service"));
  }

  @Test
  @Order(2)
  void theShellCompletesAndManKnowsEachCommand() throws Exception {
    String completed =
        machine.run(
            """
            . /usr/share/bash-completion/completions/pinfold
            COMP_WORDS=(pinfold pin a) COMP_CWORD=2 COMP_LINE='pinfold pin a' COMP_POINT=13
            _complete_pinfold || true
            echo "${COMPREPLY[@]}"
            """);
    assertTrue(completed.contains("add"), completed);
    machine.run("test -f /usr/share/man/man1/pinfold-pin-add.1.gz");
    machine.run("test -f /usr/share/doc/pinfold/examples/nginx-gateway.conf");
  }

  @Test
  @Order(3)
  void anUpgradeKeepsPinsAndConfiguration() throws Exception {
    machine.run(
        """
        HOME=/root pinfold init pins.example.org
        echo '# a line of the operator' >>/etc/pinfold/pinfold.yaml
        dpkg-deb -R /srv/packages/pinfold_*.deb /tmp/newer
        sed -i 's/^Version: .*/&+1/' /tmp/newer/DEBIAN/control
        echo '# a line of the newer package' >>/tmp/newer/etc/pinfold/pinfold.yaml
        dpkg-deb -Znone -b /tmp/newer /tmp/newer.deb
        rm -r /tmp/newer
        dpkg --force-confdef --force-confold -i /tmp/newer.deb
        """);
    assertEquals(
        "# a line of the operator", machine.run("tail -n 1 /etc/pinfold/pinfold.yaml").strip());
    // The service reads the secrets that its operator has made as root.
    String pins =
        machine.run(
            SERVE
                + "pinfold pin ls --host $(</tmp/address)"
                + " --credentials-file /etc/pinfold/cluster.credentials"
                + " --ca /etc/pinfold/authority.pem"
                + END);
    assertTrue(pins.contains(CID), pins);
  }

  @Test
  @Order(4)
  void removingKeepsTheDataAndPurgingTellsWhatGoes() throws Exception {
    machine.run("dpkg -r pinfold");
    machine.run("test -d /var/lib/pinfold/pins && test -f /etc/pinfold/pinfold.yaml");
    machine.run("test ! -e /usr/lib/pinfold && test ! -e /usr/bin/pinfold");
    String purged = machine.run("dpkg -P pinfold");
    assertTrue(purged.contains("in /var/lib/pinfold"), purged);
    machine.run("test ! -e /var/lib/pinfold && test ! -e /etc/pinfold");
  }
}
