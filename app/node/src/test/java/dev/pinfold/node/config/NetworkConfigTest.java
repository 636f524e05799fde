package dev.pinfold.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.value.ConfigMistake;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkConfigTest {

  private static NodeConfig read(String yaml) {
    return NodeConfig.parse("{" + yaml + "}", "file", Path.of("/etc"), Map.of(), Map.of());
  }

  @Test
  void read_bandwidthWithUnit_isInBitsPerSecond() {
    NetworkConfig config = read("network.cluster.bandwidth-min: 2.5Gbit/s").network();
    assertEquals(2_500_000_000L, config.expectation(Role.CLUSTER).bandwidthMin());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cluster.address       | 127.0.0.1:9099 |
          cluster.address       | 127.0.0.1:9098 | shards.nodes: [a=127.0.0.1]
          cluster.address       | 127.0.0.1:9096 | shards.nodes: [a=127.0.0.1]
          cluster.address       | 127.0.0.1:0    | shards.nodes: [a=127.0.0.1]
          cluster.address       | 0.0.0.0:9099   | shards.nodes: [a=127.0.0.1], shards.plaintext: true
          cluster.address       | 192.0.2.1:9098 | shards.nodes: [a=127.0.0.1]
          management.address    | 192.0.2.1:9098 | store: replicated, replicated.members: [a=127.0.0.1]
          management.address    | 127.0.0.1:9099 | shards.nodes: [a=127.0.0.1], network.cluster.address: "127.0.0.1:9099"
          cluster.bandwidth-min | 10GB           |
          """)
  void read_unusableValue_isRejected(String key, String value, String others) {
    String yaml = "network." + key + ": \"" + value + "\"" + (others == null ? "" : ", " + others);
    ProblemException rejected = assertThrows(ProblemException.class, () -> read(yaml));
    assertEquals(
        List.of("network." + key),
        NodeConfig.mistakes(rejected.problem()).stream().map(ConfigMistake::path).toList());
  }
}
