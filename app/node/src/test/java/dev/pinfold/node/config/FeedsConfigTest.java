package dev.pinfold.node.config;

import static dev.pinfold.node.config.ConfigAssertions.mistakes;
import static dev.pinfold.node.config.ConfigAssertions.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.databases.GraphMapping;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeedsConfigTest {
  @Test
  void allFormsAndLayersNameTheSameFeed() {
    FeedsConfig nested =
        parse("feeds: {eu-lake: {to: parquet, url: /lake, where: [a, 1/2]}}").feeds();
    assertEquals("parquet /lake pins", nested.all().getFirst().place());
    assertEquals(
        nested,
        NodeConfig.parse(
                "feeds.eu-lake.to: parquet",
                "",
                Path.of(""),
                Map.of("PINFOLD_FEEDS_EU_LAKE_WHERE", "a,1/2"),
                Map.of("feeds.eu-lake.url", "file:///lake"))
            .feeds());
    assertEquals(
        1,
        NodeConfig.mistakes(
                assertThrows(
                        ProblemException.class,
                        () ->
                            NodeConfig.read(null, Map.of("PINFOLD_FEEDS_LAKE_WHRE", "a"), Map.of()))
                    .problem())
            .size());
  }

  @Test
  void read_mappedDocuments_shareOneGraphAndFindThePartitionKey() {
    List<FeedConfig> feeds =
        parse(
                """
                feeds:
                  a: {to: neo4j, url: "bolt://h", what: documents/a, node: User}
                  b:
                    to: neo4j
                    url: bolt://h
                    what: documents/b
                    relationship: {type: USES, from: {label: User, path: u}, to: {label: Device, path: d.id}}
                  c:
                    to: postgresql
                    url: postgresql://h/d
                    what: documents/c
                    fields: {text: text, sent: {type: timestamp, path: times.sent}}
                    partition-by-month: sent
                  d: {to: neo4j, url: "bolt://h"}
                """)
            .feeds()
            .all();
    assertEquals(
        List.of(
            "neo4j bolt://h neo4j (:User)",
            "neo4j bolt://h neo4j [:USES]",
            "postgresql postgresql://h/d c",
            "neo4j bolt://h neo4j"),
        feeds.stream().map(FeedConfig::place).toList());
    assertEquals(
        new GraphMapping.Relationships(
            "USES",
            new GraphMapping.Endpoint("User", "u"),
            new GraphMapping.Endpoint("Device", "d.id")),
        feeds.get(1).graph());
    DocumentField sent = new DocumentField("sent", DocumentField.Type.TIMESTAMP, "times.sent");
    assertEquals(
        List.of(new DocumentField("text", DocumentField.Type.TEXT, "text"), sent),
        feeds.get(2).fields());
    assertEquals(sent, feeds.get(2).partitionKey());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "postgresql | fields: {a: varchar}                       | is not one of text",
        "postgresql | fields: {id: text}                         | must not be id",
        "postgresql | fields: {a\"b: text}                       | a name must have",
        "postgresql | fields: {a: {type: text, path: a..b}}      | not a field path",
        "postgresql | fields: {a: {type: text, from: b}}         | expected the keys",
        "postgresql | fields: {a: text}, partition-by-month: a   | does not name a timestamp",
        "postgresql | node: User                                 | no effect",
        "mongodb    | fields: {a: text}                          | no effect",
        "neo4j      | fields: {a: text}                          | unless relationship is set",
        "neo4j      | node: a`b                                  | not a valid label",
        "neo4j      | node: Pin                                  | is reserved",
        "neo4j      | relationship: {type: A}                    | expected the keys",
        "neo4j      | node: A, fields: {a: timestamp}, partition-by-month: a | no effect",
        "neo4j      | node: A, relationship: {type: A, from: {label: A, path: a}, to: {label: A, path: b}} | conflicts with",
      })
  void read_invalidMapping_isRejected(String to, String keys, String words) {
    String url = to + (to.equals("neo4j") ? "://h" : "://h/d");
    List<String> found =
        mistakes("feeds.a: {to: %s, url: '%s', what: documents/a, %s}".formatted(to, url, keys));
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.getFirst().contains(words), found::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "feeds: {a: }                                                | the feed's sink type",
        "feeds: [a]                                                  | not a group of keys",
        "feeds.A_b: {to: parquet}                                    | invalid feed name",
        "feeds.index: {to: parquet, url: /l}                         | embedded search index",
        "feeds.a: {to: opensearch, url: \"localhost:9200\"}          | feeds.a.url",
        "feeds.a: {to: postgresql, url: \"postgresql://h\"}          | HOST:5432/DATABASE",
        "feeds.a: {to: mongodb, url: \"mongodb://u:hush@h/d\"}       | must not contain credentials",
        "feeds.a: {to: postgresql, url: \"postgres://h/d?password=hush\"} | must not contain credentials",
        "feeds.a: {to: parquet, url: /l, password: hush}             | unknown feed key",
        "feeds.a: {to: parquet, url: /l, where: 3/2}                 | an owner filter",
        "feeds.a: {to: parquet, url: /l, where: }                    | must not be empty",
        "feeds.a: {to: parquet, url: /l, what: documents/b, where: a} | no effect",
        "feeds.a: {to: opensearch, url: \"http://h\", ca-file: pom.xml} | no effect",
        "feeds.a: {to: clickhouse, url: \"http://h\", name: a-b}     | not a valid name for clickhouse",
        "feeds.a: {to: algolia, user: APP}                           | is required for algolia",
        "feeds: {a: {to: parquet, url: /l}, b: {to: parquet, url: /l}} | the feed a already writes",
        "feeds.a: {to: bigquery, url: \"bigquery://p/d\"}            | is required for bigquery",
        "feeds.a: {to: bigquery, url: \"bigquery://p/d.t\", default-credentials: true} | PROJECT/DATASET",
        "feeds.a: {to: bigquery, url: \"bigquery://p/d\", default-credentials: true, secret-file: pom.xml} | conflicts with",
        "feeds.a: {to: snowflake, url: \"snowflake://h/d/s\", user: u} | is required for snowflake",
        "feeds.a: {to: snowflake, url: \"snowflake://h/d/s?token=hush\", user: u, secret-file: pom.xml} | DATABASE/SCHEMA",
        "feeds.a: {to: opensearch, url: \"https://h\", default-credentials: true} | no effect",
        "feeds.a: {to: opensearch, url: \"https://h\", aws-region: eu-west-1, user: u} | no effect",
        "feeds.a: {to: elasticsearch, url: \"https://h\", aws-region: eu-west-1} | no effect",
        "feeds.a: {to: opensearch, url: \"http://h\", parts: 3}       | a power of two",
        "feeds.a: {to: parquet, url: /l, parts: 2}                   | no effect",
        "feeds: {a: {to: opensearch, url: \"http://h\", parts: 2}, a-1of2: {to: parquet, url: /l}} | the same name",
        "search.feed: a                                              | can serve searches",
        "redis.url: redis://h                                        | requires store: cql",
        "redis.url: redis-sentinel://a,b                             | redis-sentinel://HOST:PORT#NAME",
        "redis.url: rediss-sentinel://a_1:1,b/2#main                 | requires store: cql",
        "http-cache.purges-per-hour: 5                               | requires http-cache.purge-url",
        "redis.url: redis://:hush@h                                  | must not contain credentials",
        "http-cache.purge-url: http://h                              | requires http-cache.shared-for",
        "admin.url: https://u:hush@h                                 | must not contain credentials",
      })
  void whatWouldNotDoAsItSaysIsRefused(String yaml, String words) {
    List<String> found = mistakes(yaml);
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.getFirst().contains(words), found::toString);
    assertFalse(found.getFirst().contains("hush"));
  }
}
