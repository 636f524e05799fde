package dev.pinfold.acceptance.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.feeds.WarehouseEmulators;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/// The drivers of the sinks, on the packaged Java runtime, which has only some of the JDK's
/// modules.
@Tag("packages")
@EnabledIf("dev.pinfold.acceptance.installed.Machine#isPossible")
@Timeout(900)
class DriverPackagesTest {

  /// Returns shell functions that control a server with feeds to the emulators.
  private static String functions(WarehouseEmulators emulators) throws IOException {
    return """
      cd /tmp
      retry() {
        local end=$((SECONDS + 300))
        until "$@"; do
          kill -0 $server && [ $SECONDS -lt $end ] || { echo "gave up on: $*"; cat err; exit 1; }
          sleep 1
        done
      }
      start() {
        : >out
        env HOME=/tmp %s PINFOLD_{CLUSTER,PINNING,ADMIN}_LISTEN=127.0.0.1:0 \\
          pinfold serve --config %s --data data --json >out 2>>err &
        server=$!
        retry grep -q admin out
        admin=$(sed -E 's/.*"admin":"([^"]*)".*/\\1/' out)
        cluster=$(sed -E 's/.*"cluster":"([^"]*)".*/\\1/' out)
      }
      stop() { kill $server; wait $server; }
      alerts() { curl -s "$admin/v1/alerts" | grep -q "$1"; }
      following() { [ "$(curl -s "$admin/v1/feeds" | grep -o '"state":"following"' | wc -l)" = 3 ]; }
      """
        .formatted(String.join(" ", emulators.environment()), emulators.configuration());
  }

  @Test
  void feedsRunOnTheOptionalDrivers(@TempDir Path directory) throws Exception {
    try (WarehouseEmulators emulators = new WarehouseEmulators(directory);
        Machine machine = Machine.begin(Made.PACKAGES, directory, emulators.snowflakeStages())) {
      String log =
          machine.run(
              functions(emulators)
                  + """
                  dpkg -i /srv/packages/pinfold_*.deb
                  start
                  pinfold pin add --host $cluster bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi
                  retry alerts pinfold-bigquery
                  retry alerts pinfold-snowflake
                  stop

                  dpkg -i /srv/packages/pinfold-{bigquery,snowflake}_*.deb
                  start
                  retry following
                  pinfold feed check keyed --admin $admin
                  pinfold feed check snow --admin $admin
                  curl -s "$admin/metrics" | grep ^pinfold_feed_rows_total
                  stop
                  cat err
                  """);
      for (String feed : List.of("keyed", "ambient", "snow")) {
        assertTrue(log.contains("pinfold_feed_rows_total{feed=\"" + feed + "\"} 1"), log);
      }
      assertFalse(log.contains("NoClassDefFoundError"), log);
      assertEquals(Set.of("keyed@p.example", "ambient@p.example"), emulators.accounts());

      // The archives install the same files as the Debian packages.
      assertEquals(
          "",
          machine.run(
              """
              for name in bigquery snowflake; do
                rm -r /usr/lib/pinfold/lib/drivers/$name
                tar -C /usr/lib/pinfold -xzf /srv/packages/pinfold-$name-*.tar.gz
                dpkg --verify pinfold-$name
              done
              """));
    }
  }

  /// Earlier releases had one package. Its feeds must not need another package after an upgrade.
  @Test
  void theServerPackageKeepsTheDriversOfEarlierReleases() throws Exception {
    String files =
        Made.run(new ProcessBuilder("dpkg", "-c", Made.matching("pinfold_*.deb").toString()));
    for (String library :
        List.of(
            "algoliasearch",
            "duckdb_jdbc",
            "java-driver-core",
            "lettuce-core",
            "lucene-core",
            "mongodb-driver-sync",
            "neo4j-java-driver",
            "postgresql",
            "s3")) {
      assertTrue(files.contains("/usr/lib/pinfold/lib/lib/" + library + "-"), library);
    }
  }
}
