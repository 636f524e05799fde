package dev.pinfold.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.value.ConfigMistake;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicatedConfigTest {

  private static NodeConfig read(String yaml) {
    return NodeConfig.parse("{" + yaml + "}", "file", Path.of("/etc"), Map.of(), Map.of());
  }

  @Test
  void aMemberIsTheOneAtAnAddressOfThisMachine() {
    ReplicatedConfig config =
        read("store: replicated, replicated: {members: [far=192.0.2.77, here=127.0.0.1], tls: keys}")
            .replicated();
    assertEquals("here=127.0.0.1:9098", config.self().toString());
    assertEquals(Path.of("/etc/keys/ca.crt"), config.tls().authority());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store                   | embedded   | [a=127.0.0.1]
          replicated.members      | replicated | []
          replicated.members      | replicated | [127.0.0.1]
          replicated.members      | replicated | [a.b=127.0.0.1]
          replicated.members      | replicated | [a=0.0.0.0]
          replicated.members      | replicated | [a=127.0.0.1, b=node_2]
          replicated.members      | replicated | [a=127.0.0.1, a=127.0.0.2]
          replicated.members      | replicated | [a=127.0.0.1, b=127.0.0.1]
          replicated.members      | replicated | ["a=127.0.0.1:9096"]
          replicated.name         | replicated | [a=127.0.0.1, b=127.0.0.2]
          replicated.name         | replicated | [a=127.0.0.1], replicated.name: b
          replicated.tls          | replicated | [a=127.0.0.1, b=192.0.2.77]
          replicated.tls          | replicated | [a=127.0.0.1], replicated.listen: "0.0.0.0:9098"
          """)
  void refuses(String key, String store, String members) {
    ProblemException refused =
        assertThrows(
            ProblemException.class,
            () -> read("store: " + store + ", replicated.members: " + members));
    assertEquals(
        List.of(key),
        NodeConfig.mistakes(refused.problem()).stream().map(ConfigMistake::path).toList());
  }
}
