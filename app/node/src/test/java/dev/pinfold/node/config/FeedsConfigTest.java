package dev.pinfold.node.config;

import static dev.pinfold.node.config.ConfigAssertions.mistakes;
import static dev.pinfold.node.config.ConfigAssertions.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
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
