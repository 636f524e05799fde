package dev.pinfold.node.config;

import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.databases.GraphMapping;
import dev.pinfold.feeds.sources.OwnerChoice;
import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.MappingTypes;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.UnsuitableValueException;
import dev.pinfold.node.config.value.ValueType;
import dev.pinfold.node.config.value.ValueTypes;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The configuration keys of one feed, `feeds.NAME.KEY`. They are defined for each feed name that a
/// source mentions.
final class FeedSettings {
  static final String PREFIX = "feeds.";
  static final String EXAMPLE = "feeds: {search: {to: opensearch, url: \"http://127.0.0.1:9200\"}}";

  private static final String NAMES = "[a-z][a-z0-9-]{0,31}";
  private static final String NAMES_ALLOWED =
      "up to 32 of a-z, 0-9 and '-', starting with a letter";
  static final ValueType<String> NAME =
      ValueTypes.matching(Pattern.compile(NAMES), "a feed name", NAMES_ALLOWED);

  private static final Pattern PATH = Pattern.compile("feeds\\.(" + NAMES + ")(?:\\.(.*))?");
  private static final List<String> KEYS =
      new FeedSettings("")
          .all.stream().map(key -> key.path().substring(PREFIX.length() + 1)).toList();

  private final SettingGroup keys;
  final String feed;
  final List<Setting<?>> all;
  final Setting<@Nullable SinkKind> to;
  final Setting<@Nullable String> url;
  final Setting<@Nullable String> name;
  final Setting<String> what;
  final Setting<@Nullable List<String>> where;
  final Setting<Integer> parts;
  final Setting<List<DocumentField>> fields;
  final Setting<@Nullable String> partitionByMonth;
  final Setting<@Nullable String> node;
  final Setting<GraphMapping.@Nullable Relationships> relationship;
  final Setting<@Nullable String> user;
  final Setting<@Nullable Path> secretFile;
  final Setting<Boolean> defaultCredentials;
  final Setting<@Nullable String> awsRegion;
  final Setting<@Nullable Path> caFile;
  final Setting<@Nullable URI> endpoint;
  final Setting<String> region;
  final Setting<@Nullable Duration> heartbeat;
  final Setting<Duration> checkEvery;
  final Setting<Duration> alertAfter;

  FeedSettings(String feed) {
    keys = new SettingGroup(PREFIX + feed + ".");
    all = keys.all();
    this.feed = feed;
    to =
        unset("to", ValueTypes.choice(SinkKind.class), "Type of the sink that the feed writes to.");
    url =
        unset(
            "url",
            ValueTypes.scalar(
                "an address", "a URL without credentials, a directory", FeedSettings::address),
            "URL or directory of the sink.");
    name =
        unset(
            "name",
            text("[\\w.-]{1,50}", "a name"),
            "Name of the target index, table, schema, collection or folder. For Neo4j, the"
                + " database name.");
    what =
        keys.define(
            "what",
            text("pins|documents/.+", "pins, or documents/COLLECTION"),
            "pins",
            "Data to deliver: the pins, or one collection of documents. The collection items of"
                + " the MongoDB database shop is documents/shop.items.");
    where =
        unset(
            "where",
            ValueTypes.list(
                ValueTypes.scalar(
                    "an owner filter",
                    "NAME, PREFIX*, K/N, each optionally negated with !",
                    (term, _) -> OwnerChoice.isTerm(term) ? term : null)),
            "Owners whose pins the feed delivers. null selects all owners.");
    parts =
        keys.define(
            "parts",
            ValueTypes.scalar(
                "a power of two up to 64",
                "1, 2, 4, 8, 16, 32, 64",
                (text, _) -> text.matches("1|2|4|8|16|32|64") ? Integer.valueOf(text) : null),
            "1",
            "Number of feeds that divide the pins by range, so that several servers deliver them."
                + " Each has its own index, table, schema or collection.");
    fields =
        keys.define(
            "fields",
            MappingTypes.fields(),
            "{}",
            "Document fields to store as PostgreSQL columns or Neo4j properties.");
    partitionByMonth =
        unset(
            "partition-by-month",
            MappingTypes.fieldName(),
            "Timestamp field by which the PostgreSQL table of documents is partitioned.");
    node = unset("node", MappingTypes.label(), "Label of the Neo4j node for each document.");
    relationship =
        unset(
            "relationship",
            MappingTypes.relationship(),
            "Type and endpoints of the Neo4j relationship for each document. Each path names the"
                + " field with the ID of a node.");
    user =
        unset(
            "user",
            text("[^:\\p{Cntrl}]+", "a name"),
            "User name for the sink. For Algolia, the application ID.");
    secretFile =
        unset(
            "secret-file",
            ValueTypes.file(),
            "File with the password or key; changes take effect without a restart. For an object"
                + " store or with aws-region, a file in the format of ~/.aws/credentials.");
    defaultCredentials =
        keys.define(
            "default-credentials",
            ValueTypes.flag(),
            "false",
            "Use the default credentials provider chain of the AWS SDK or, for BigQuery, Google's"
                + " Application Default Credentials. Both may contact the cloud's metadata"
                + " service.");
    awsRegion =
        unset(
            "aws-region",
            BackupSettings.S3_REGION.type(),
            "Region of an Amazon OpenSearch Service domain. If set,"
                + " requests are signed with SigV4.");
    caFile =
        unset(
            "ca-file",
            ValueTypes.file(),
            "PEM file with the CA certificates for verifying the sink. null uses the JVM's"
                + " trust store.");
    endpoint = unset("s3-endpoint", ValueTypes.httpUri(), BackupSettings.S3_ENDPOINT.about());
    region =
        keys.define(
            "s3-region",
            BackupSettings.S3_REGION.type(),
            "us-east-1",
            BackupSettings.S3_REGION.about());
    heartbeat =
        unset(
            "heartbeat",
            ValueTypes.duration(Duration.ofMillis(100), Duration.ofDays(1)),
            "Interval for saving the feed position and, for Parquet, for writing a file. null"
                + " uses the sink's default.");
    checkEvery =
        keys.define(
            "check-every",
            ValueTypes.duration(Duration.ZERO, Duration.ofDays(366)),
            "1d",
            "Interval between full comparisons of the sink with the source. 0s disables them.");
    alertAfter =
        keys.define(
            "alert-after",
            ValueTypes.duration(Duration.ofSeconds(2), Duration.ofDays(7)),
            "5m",
            "How long the feed may stall or lag before an alert fires.");
  }

  private <T> Setting<@Nullable T> unset(String key, ValueType<T> type, String about) {
    return keys.define(key, ValueTypes.protecting(type), "null", about);
  }

  private static ValueType<String> text(String pattern, String what) {
    return ValueTypes.matching(Pattern.compile(pattern), what, what);
  }

  /// Returns a URL unchanged, or a directory as an absolute path.
  private static @Nullable String address(String text, Path base) {
    if (text.matches("[\\w.-]+:\\d+")) {
      throw new UnsuitableValueException("the URL needs a scheme, such as http://");
    }
    if (!text.contains("://") || text.startsWith("file:")) {
      return BackupSettings.place(text, base);
    }
    if (text.contains("@") || text.toLowerCase(Locale.ROOT).contains("password=")) {
      throw new UnsuitableValueException(
          "must not contain credentials; use the keys user and secret-file");
    }
    try {
      URI uri = new URI(text);
      return text.startsWith("http") && uri.getHost() == null ? null : text;
    } catch (URISyntaxException _) {
      return null;
    }
  }

  /// Returns the name of the feed that a key or section belongs to.
  static Optional<String> nameIn(String path) {
    Matcher parts = PATH.matcher(path);
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }

  /// Returns the name of the feed whose key an environment variable sets.
  static Optional<String> nameInVariable(String variable) {
    String start = Setting.variable(PREFIX);
    for (String key : KEYS) {
      int end = variable.length() - key.length() - 1;
      if (variable.startsWith(start) && end > start.length()) {
        String path =
            PREFIX
                + variable.substring(start.length(), end).toLowerCase(Locale.ROOT).replace('_', '-')
                + "."
                + key;
        if (Setting.variable(path).equals(variable)) {
          return nameIn(path);
        }
      }
    }
    return Optional.empty();
  }

  static boolean isKey(String path) {
    Matcher parts = PATH.matcher(path);
    return parts.matches() && parts.group(2) != null && KEYS.contains(parts.group(2));
  }

  static boolean isGroup(String path) {
    Matcher parts = PATH.matcher(path);
    return path.equals("feeds") || (parts.matches() && parts.group(2) == null);
  }

  /// Returns the error for an unknown path under `feeds`.
  static ConfigMistake stranger(String path, String origin) {
    Matcher parts = PATH.matcher(path);
    if (!parts.matches()) {
      return new ConfigMistake(path, "invalid feed name", NAMES_ALLOWED, origin);
    }
    return new ConfigMistake(path, "unknown feed key", String.join(", ", KEYS), origin);
  }
}
