package dev.pinfold.node.config;

import static dev.pinfold.node.config.ConfigAssertions.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardsConfigTest {

  @Test
  void aNodeIsTheOneAtAnAddressOfThisMachine() {
    ShardsConfig config =
        parse("shards: {nodes: [\"here=127.0.0.1:9200\", \"far=192.0.2.77:9200\"], tls: keys}")
            .shards();
    assertEquals("here", config.self().name());
    assertEquals(List.of("192.0.2.77:9200", "127.0.0.1:9200"), config.steering().founders());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shards.nodes    | balance: true
          shards.nodes    | nodes: ["a=127.0.0.1:9200", "b=127.0.0.1:9264"], name: a
          shards.nodes    | nodes: ["a=127.0.0.1:65500"]
          shards.nodes    | nodes: ["a=127.0.0.1:9096"], copies-max: 4
          shards.name     | nodes: ["a=127.0.0.1:9200", "b=127.0.0.1:9300"]
          shards.tls      | nodes: ["a=127.0.0.1:9200", "b=192.0.2.77:9200"]
          shards.tls      | nodes: ["a=127.0.0.1:9200"], listen-host: 0.0.0.0
          shards.datasets | nodes: ["a=127.0.0.1:9200"], datasets: [cold=slow/shards]
          """)
  void refuses(String key, String shards) {
    ProblemException refused =
        assertThrows(ProblemException.class, () -> parse("shards: {" + shards + "}"));
    assertEquals(
        List.of(key),
        NodeConfig.mistakes(refused.problem()).stream()
            .map(ConfigMistake::path)
            .distinct()
            .toList());
  }
}
