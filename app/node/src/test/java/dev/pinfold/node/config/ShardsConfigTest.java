package dev.pinfold.node.config;

import static dev.pinfold.node.config.ConfigAssertions.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.value.ConfigMistake;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardsConfigTest {

  @Test
  void aNodeIsTheOneAtAnAddressOfThisMachine() {
    ShardsConfig config =
        parse(
                "store: embedded\nshards: {nodes: [\"here=127.0.0.1:9200\", \"far=192.0.2.77:9200\"], tls: keys}")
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
          shards.nodes    | nodes: ["a=127.0.0.1:9096"]
          shards.name     | nodes: ["a=127.0.0.1:9200", "b=127.0.0.1:9300"]
          shards.tls      | nodes: ["a=127.0.0.1:9200", "b=192.0.2.77:9200"]
          shards.tls      | nodes: ["a=127.0.0.1:9200"], listen-host: 0.0.0.0
          shards.datasets | nodes: ["a=127.0.0.1:9200"], datasets: [cold=slow/shards]
          """)
  void refuses(String key, String shards) {
    assertRejected(key, "store: embedded\nshards: {" + shards + "}");
  }

  @Test
  void parse_severalNodesThatAcceptPins_needsAnExplicitStore() {
    String shards = "shards: {nodes: [a=127.0.0.1:9200, b=127.0.0.1:9300], name: a}\n";
    assertRejected("store", shards);
    assertRejected("store", shards + "cluster.enabled: false");
    assertEquals(
        "a",
        parse(shards + "cluster.enabled: false\npinning.enabled: false").shards().self().name());
  }

  @Test
  void aMemberThatServesDocumentsIsAShardNodeAtTheSameAddress() {
    String member =
        "store: replicated\nreplicated: {members: [here=127.0.0.1, far=192.0.2.77], tls: keys}\n";
    assertNull(parse(member).shards());
    NodeConfig config = parse(member + "mongodb: {enabled: true}");
    assertEquals("127.0.0.1:9098", config.shards().self().address());
    assertEquals(config.replicated().tls(), config.shards().tls());
    assertEquals(1, config.shards().steering().initial());
    assertTrue(config.shards().steering().balances());
    assertFalse(
        parse(member + "mongodb: {enabled: true}\nshards: {balance: false}")
            .shards()
            .steering()
            .balances());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shards.nodes       | a=127.0.0.1:9200                   | true  | nodes: ["a=127.0.0.1:9400"]
          shards.tls         | a=127.0.0.1:9200                   | true  | tls: keys
          mongodb.enabled    | a=127.0.0.1:9200                   | false | copies: 5
          replicated.members | a=127.0.0.1:27017                  | true  | copies: 3
          """)
  void refusesOnAMember(String key, String members, boolean documents, String shards) {
    assertRejected(
        key,
        """
        store: replicated
        replicated: {members: [%s], name: a}
        mongodb: {enabled: %s}
        shards: {%s}
        """
            .formatted(members, documents, shards));
  }

  private static void assertRejected(String key, String yaml) {
    ProblemException refused = assertThrows(ProblemException.class, () -> parse(yaml));
    assertEquals(
        List.of(key),
        NodeConfig.mistakes(refused.problem()).stream()
            .map(ConfigMistake::path)
            .distinct()
            .toList());
  }
}
