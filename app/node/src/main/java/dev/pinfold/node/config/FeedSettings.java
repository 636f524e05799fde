package dev.pinfold.node.config;

import dev.pinfold.feeds.sources.OwnerChoice;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The keys of one feed, `feeds.NAME.KEY`. They exist for each name that a layer has.
final class FeedSettings {
  static final String PREFIX = "feeds.";
  static final String EXAMPLE = "feeds: {search: {to: opensearch, url: \"http://127.0.0.1:9200\"}}";

  private static final String NAMES = "[a-z][a-z0-9-]{0,31}";
  private static final String NAMES_ALLOWED = "up to 32 of a-z, 0-9 and '-', a letter first";
  static final ValueType<String> NAME =
      ValueTypes.matching(Pattern.compile(NAMES), "the name of a feed", NAMES_ALLOWED);

  private static final Pattern PATH = Pattern.compile("feeds\\.(" + NAMES + ")(?:\\.(.*))?");
  private static final List<String> KEYS =
      new FeedSettings("")
          .all.stream().map(key -> key.path().substring(PREFIX.length() + 1)).toList();

  final String feed;
  final List<Setting<?>> all = new ArrayList<>();
  final Setting<@Nullable SinkKind> to;
  final Setting<@Nullable String> url;
  final Setting<@Nullable String> name;
  final Setting<String> what;
  final Setting<@Nullable List<String>> where;
  final Setting<@Nullable String> user;
  final Setting<@Nullable Path> secretFile;
  final Setting<@Nullable Path> caFile;
  final Setting<@Nullable URI> endpoint;
  final Setting<String> region;
  final Setting<@Nullable Duration> heartbeat;
  final Setting<Duration> checkEvery;
  final Setting<Duration> alertAfter;

  FeedSettings(String feed) {
    this.feed = feed;
    to = unset("to", ValueTypes.choice(SinkKind.class), "The system.");
    url =
        unset(
            "url",
            ValueTypes.scalar(
                "an address", "a URL without credentials, a directory", FeedSettings::address),
            "Where it is.");
    name =
        unset(
            "name",
            text("[\\w.-]{1,50}", "a name"),
            "Of the index, table, schema, collection or folder there; for Neo4j, of the database.");
    what =
        define(
            "what",
            text("pins|documents/.+", "pins, or documents/COLLECTION"),
            "pins",
            "A server carries pins, `pinfold db feed` documents.");
    where =
        unset(
            "where",
            ValueTypes.list(
                ValueTypes.scalar(
                    "a choice of owners",
                    "NAME, BEGINNING*, K/N, each also behind !",
                    (term, _) -> OwnerChoice.isTerm(term) ? term : null)),
            "The owners whose pins it gets; null for all.");
    user =
        unset(
            "user",
            text("[^:\\p{Cntrl}]+", "a name"),
            "Who signs in; for Algolia, the application's id.");
    secretFile =
        unset(
            "secret-file",
            ValueTypes.file(),
            "Has the password or API key; for an object store it is like ~/.aws/credentials.");
    caFile =
        unset(
            "ca-file",
            ValueTypes.file(),
            "The authorities that vouch for the system, as PEM; null for those that Java trusts.");
    endpoint = unset("s3-endpoint", ValueTypes.httpUri(), BackupSettings.S3_ENDPOINT.about());
    region =
        define(
            "s3-region",
            BackupSettings.S3_REGION.type(),
            "us-east-1",
            BackupSettings.S3_REGION.about());
    heartbeat =
        unset(
            "heartbeat",
            ValueTypes.duration(Duration.ofMillis(100), Duration.ofDays(1)),
            "How often the position is saved, and a Parquet file is written; null for what suits the system.");
    checkEvery =
        define(
            "check-every",
            ValueTypes.duration(Duration.ZERO, Duration.ofDays(366)),
            "1d",
            "How often all rows are compared; 0s is never.");
    alertAfter =
        define(
            "alert-after",
            ValueTypes.duration(Duration.ofSeconds(2), Duration.ofDays(7)),
            "5m",
            "How long it may stand still, or be behind.");
  }

  private <T> Setting<@Nullable T> unset(String key, ValueType<T> type, String about) {
    return define(key, ValueTypes.protecting(type), "null", about);
  }

  private <T extends @Nullable Object> Setting<T> define(
      String key, ValueType<T> type, String fallback, String about) {
    Setting<T> setting = new Setting<>(PREFIX + feed + "." + key, type, fallback, about);
    all.add(setting);
    return setting;
  }

  private static ValueType<String> text(String pattern, String what) {
    return ValueTypes.matching(Pattern.compile(pattern), what, what);
  }

  /// A URL as it is written, or the absolute path of a directory.
  private static @Nullable String address(String text, Path base) {
    if (text.matches("[\\w.-]+:\\d+")) {
      throw new UnsuitableValueException("it lacks its scheme, such as http://");
    }
    if (!text.contains("://") || text.startsWith("file:")) {
      return BackupSettings.place(text, base);
    }
    if (text.contains("@") || text.toLowerCase(Locale.ROOT).contains("password=")) {
      throw new UnsuitableValueException(
          "credentials have no place in it: there are user and secret-file");
    }
    try {
      URI uri = new URI(text);
      return text.startsWith("http") && uri.getHost() == null ? null : text;
    } catch (URISyntaxException _) {
      return null;
    }
  }

  /// The feed that a path is, or is in.
  static Optional<String> nameIn(String path) {
    Matcher parts = PATH.matcher(path);
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }

  /// The feed of which a variable sets a key.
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

  /// What is wrong with a path below `feeds` that is no key.
  static ConfigMistake stranger(String path, String origin) {
    Matcher parts = PATH.matcher(path);
    if (!parts.matches()) {
      return new ConfigMistake(path, "this is not the name of a feed", NAMES_ALLOWED, origin);
    }
    return new ConfigMistake(path, "a feed has no such key", String.join(", ", KEYS), origin);
  }
}
