package dev.pinfold.node.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.tls.Authority;
import dev.pinfold.node.Parts;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Doctor;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.replication.link.MutualTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The `doctor` checks of a shard node.
class ShardsPartTest {

  @Test
  void reportsACertificateThatHasExpired(@TempDir Path directory) throws IOException {
    MutualTls tls = new MutualTls(directory);
    NodeConfig config =
        NodeConfig.read(
            null,
            Map.of("PINFOLD_SHARDS_NODES", "[a=127.0.0.1:9200]"),
            Map.of(
                "data",
                directory.resolve("data").toString(),
                "shards.tls",
                directory.toString(),
                "cluster.listen",
                "127.0.0.1:0",
                "pinning.listen",
                "127.0.0.1:0",
                "admin.listen",
                "127.0.0.1:0"));
    Doctor doctor = new Doctor(Clock.systemUTC(), Parts.ALL);
    Authority authority = Authority.make(Instant.now());
    Files.writeString(tls.authority(), authority.pair().certificate());
    for (Finding.Status expected : List.of(Finding.Status.OK, Finding.Status.FAILED)) {
      Instant issued = expected == Finding.Status.OK ? Instant.now() : Instant.EPOCH;
      Authority.Pair pair = authority.vouchMutually(List.of("127.0.0.1"), issued);
      Files.writeString(tls.certificate(), pair.certificate());
      Files.writeString(tls.key(), pair.key());
      assertEquals(
          List.of(expected),
          doctor.examine(config).stream()
              .filter(finding -> finding.subject().equals("shards"))
              .map(Finding::status)
              .toList());
    }
  }
}
