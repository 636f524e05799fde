package dev.pinfold.node.config;

import java.util.Locale;

/// The supported sink types, with the valid forms of their addresses and names.
public enum SinkKind {
  OPENSEARCH(Forms.HTTP, "https://HOST:9200", Forms.INDEX, "pinfold"),
  ELASTICSEARCH(Forms.HTTP, "https://HOST:9200", Forms.INDEX, "pinfold"),
  ALGOLIA("|https?://[^/?#]+/?", "null, or https://HOST", "[\\w-]+", "pinfold"),
  CLICKHOUSE(Forms.HTTP, "http://HOST:8123", "([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w*", "pinfold"),
  PARQUET("/.*|" + BackupSettings.S3, "a directory, s3://BUCKET/PREFIX", Forms.INDEX, "pins"),
  POSTGRESQL(
      "postgres(ql)?://[^/]+/[^/?]+(\\?.*)?",
      "postgresql://HOST:5432/DATABASE",
      "[a-z_][a-z0-9_]*",
      "pinfold"),
  MONGODB(
      "mongodb(\\+srv)?://[^/]+/[^/?]+(\\?.*)?",
      "mongodb://HOST:27017/DATABASE",
      "\\w[\\w.-]*",
      "pinfold"),
  NEO4J(
      "(bolt|neo4j)(\\+s)?://[^/]+/?",
      "bolt://HOST:7687, neo4j+s://HOST",
      "[a-z][a-z0-9.-]*",
      "neo4j"),
  BIGQUERY(
      "bigquery://[a-z][a-z0-9-]*/\\w+"
          + Forms.parameters("location=[\\w-]+|endpoint=https?://[^/?#&]+/?"),
      "bigquery://PROJECT/DATASET, optionally with ?location=LOCATION&endpoint=URL",
      Forms.TABLE,
      "pinfold"),
  SNOWFLAKE(
      "snowflake://[\\w.-]+(:\\d+)?/\\w+/\\w+"
          + Forms.parameters("(warehouse|role|account)=[\\w-]+|ssl=off"),
      "snowflake://ACCOUNT.snowflakecomputing.com/DATABASE/SCHEMA, optionally with ?warehouse=NAME&role=NAME",
      Forms.TABLE,
      "pinfold");

  private static final class Forms {
    static final String HTTP = "https?://[^?#]+";
    static final String INDEX = "[a-z0-9][a-z0-9_-]*";
    static final String TABLE = "[a-z][a-z0-9_]*";

    /// Returns the pattern of an optional query whose parameters each match the given pattern.
    static String parameters(String each) {
      return "(\\?(" + each + ")(&(" + each + "))*)?";
    }
  }

  final String urls;
  final String example;
  final String names;
  final String usualName;

  SinkKind(String urls, String example, String names, String usualName) {
    this.urls = urls;
    this.example = example;
    this.names = names;
    this.usualName = usualName;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether this sink needs an optional driver.
  boolean isWarehouse() {
    return this == BIGQUERY || this == SNOWFLAKE;
  }

  /// Returns whether this sink can serve the server's searches.
  boolean searches() {
    return this == OPENSEARCH || this == ELASTICSEARCH;
  }
}
