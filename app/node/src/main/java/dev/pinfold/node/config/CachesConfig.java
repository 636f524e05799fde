package dev.pinfold.node.config;

import dev.pinfold.feeds.Remote;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The caches that a server shares with others, or stands behind.
///
/// @param redis null for none
/// @param sharedFor how long proxies may answer by themselves; zero if not at all
/// @param purge null if nobody is told of changes
public record CachesConfig(@Nullable Remote redis, Duration sharedFor, @Nullable Remote purge) {
  private static final Setting<@Nullable URI> REDIS =
      unset(
          "redis.url",
          ValueTypes.scalar(
              "an address of Redis",
              "redis://HOST:PORT, rediss://HOST:PORT for TLS",
              (text, _) -> address(text)),
          "Where it is; null for none.");
  private static final Setting<@Nullable String> USER =
      unset("redis.user", ValueTypes.tag(), "Who signs in; null for the default user.");
  private static final Setting<@Nullable Path> PASSWORD =
      unset("redis.secret-file", ValueTypes.file(), "Has the password.");
  private static final Setting<@Nullable Path> AUTHORITIES =
      unset(
          "redis.ca-file",
          ValueTypes.file(),
          "The authorities that vouch for it, as PEM; null for those that Java trusts.");

  private static final Setting<Duration> SHARED_FOR =
      new Setting<>(
          "http-cache.shared-for",
          ValueTypes.duration(Duration.ZERO, Duration.ofHours(1)),
          "0s",
          "How long it may answer reads of pins by itself, in whole seconds. Only for one that keeps"
              + " answers apart by their Authorization header: see docs/operations/caching.md.");

  private static final Setting<@Nullable URI> PURGE =
      unset(
          "http-cache.purge-url",
          ValueTypes.httpUri(),
          "Gets a POST with the tags of what has changed; null for none.");
  private static final Setting<@Nullable Path> PURGE_KEY =
      unset("http-cache.purge-secret-file", ValueTypes.file(), "Has the key for that.");

  static final List<Setting<?>> ALL =
      List.of(REDIS, USER, PASSWORD, AUTHORITIES, SHARED_FOR, PURGE, PURGE_KEY);

  private static <T> Setting<@Nullable T> unset(String path, ValueType<T> type, String about) {
    return new Setting<>(path, ValueTypes.protecting(type), "null", about);
  }

  private static @Nullable URI address(String text) {
    if (text.contains("@")) {
      throw new UnsuitableValueException(
          "credentials have no place in it: there is redis.secret-file");
    }
    return text.matches("rediss?://[\\w.-]+(:\\d{1,5})?(/\\d{0,2})?") ? URI.create(text) : null;
  }

  static CachesConfig read(ConfigReader reader, StoreKind store) {
    URI redis = reader.get(REDIS);
    String user = reader.get(USER);
    String password = reader.load(PASSWORD, file -> SecretFiles.password(file).text());
    Path authorities = reader.get(AUTHORITIES);
    Duration sharedFor = reader.get(SHARED_FOR).truncatedTo(ChronoUnit.SECONDS);
    URI purge = reader.get(PURGE);
    String key = reader.load(PURGE_KEY, file -> SecretFiles.token(file).text());
    needs(
        reader,
        REDIS,
        store == StoreKind.CQL,
        "store: cql; other stores have one server that decides");
    needs(reader, USER, password != null, PASSWORD.path());
    needs(reader, PASSWORD, redis != null, REDIS.path());
    needs(
        reader,
        AUTHORITIES,
        redis != null && redis.getScheme().equals("rediss"),
        "an address with rediss://");
    needs(reader, PURGE, !sharedFor.isZero(), SHARED_FOR.path());
    needs(
        reader,
        PURGE,
        purge == null || purge.getUserInfo() == null,
        "its credentials in " + PURGE_KEY.path());
    needs(reader, PURGE_KEY, purge != null, PURGE.path());
    return new CachesConfig(
        redis == null ? null : new Remote(redis, user, password, authorities),
        sharedFor,
        purge == null ? null : new Remote(purge, null, key, null));
  }

  private static void needs(ConfigReader reader, Setting<?> key, boolean has, String what) {
    if (!has && reader.given().containsKey(key.path())) {
      reader.wrong(key, "it needs " + what, "");
    }
  }
}
