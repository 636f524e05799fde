package dev.pinfold.node.config;

import dev.pinfold.backup.targets.Bucket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/// One feed.
///
/// @param url or the absolute path of a directory; empty for Algolia's own hosts
/// @param there the name of what it writes to
/// @param collection null for pins
/// @param bucket null unless files go to an object store
/// @param heartbeat null for that of the system
public record FeedConfig(
    String name,
    SinkKind to,
    String url,
    String there,
    @Nullable String collection,
    List<String> where,
    @Nullable String user,
    @Nullable Secret secret,
    @Nullable Path authorities,
    @Nullable Bucket bucket,
    @Nullable Duration heartbeat,
    Duration checkEvery,
    Duration alertAfter) {

  /// Reads it; null if its system is not known.
  static @Nullable FeedConfig read(ConfigReader reader, FeedSettings keys) {
    SinkKind to = reader.get(keys.to);
    if (to == null) {
      if (reader.sound(keys.to)) {
        reader.wrong(
            keys.to, "the feed names no system", ValueTypes.choice(SinkKind.class).allowed());
      }
      return null;
    }
    String url = Objects.requireNonNullElse(reader.get(keys.url), "");
    List<String> where = reader.get(keys.where);
    if (where != null && where.isEmpty()) {
      reader.wrong(keys.where, "it names nobody", "some owners, or null for all");
    }
    String name = reader.get(keys.name);
    String what = reader.get(keys.what);
    Path authorities = reader.get(keys.caFile);
    Bucket bucket = bucket(reader, keys, url, authorities);
    FeedConfig config =
        new FeedConfig(
            keys.feed,
            to,
            url,
            Objects.requireNonNullElse(
                name, what.equals("pins") ? to.usualName : keys.feed.replace('-', '_')),
            what.equals("pins") ? null : what.substring(what.indexOf('/') + 1),
            Objects.requireNonNullElse(where, List.of()),
            reader.get(keys.user),
            bucket == null ? reader.load(keys.secretFile, SecretFiles::password) : null,
            authorities,
            bucket,
            reader.get(keys.heartbeat),
            reader.get(keys.checkEvery),
            reader.get(keys.alertAfter));
    config.checkForms(reader, keys);
    for (Setting<?> key : config.unused(keys)) {
      if (reader.given().containsKey(key.path())) {
        reader.wrong(key, "it would have no effect on this feed", "leaving it out");
      }
    }
    return config;
  }

  private static @Nullable Bucket bucket(
      ConfigReader reader, FeedSettings keys, String url, @Nullable Path authorities) {
    URI endpoint = reader.get(keys.endpoint);
    String region = reader.get(keys.region);
    if (endpoint != null && endpoint.getUserInfo() != null) {
      reader.wrong(keys.endpoint, "credentials have no place in it", keys.secretFile.path());
    }
    Matcher place = BackupSettings.S3.matcher(url);
    return place.matches()
        ? new Bucket(
            place.group(1),
            place.group(2) == null ? "" : place.group(2) + "/",
            endpoint,
            region,
            authorities,
            reader.load(keys.secretFile, file -> file))
        : null;
  }

  private void checkForms(ConfigReader reader, FeedSettings keys) {
    if (reader.sound(keys.url) && !url.matches(to.urls)) {
      reader.wrong(keys.url, "this is no address of " + to.word(), to.example);
    }
    if (!there.matches(to.names)) {
      reader.wrong(keys.name, "this is no name for " + to.word(), to.names);
    }
    if (to == SinkKind.NEO4J && collection != null) {
      reader.wrong(keys.what, "documents make no graph", "pins");
    }
    boolean needsBoth = to == SinkKind.ALGOLIA || (to == SinkKind.MONGODB && user != null);
    if (needsBoth && secret == null && reader.sound(keys.secretFile)) {
      reader.wrong(keys.secretFile, to.word() + " needs it", "a file with the key or password");
    }
    if (user == null
        && (needsBoth || (secret != null && !to.searches() && to != SinkKind.PARQUET))) {
      reader.wrong(
          keys.user,
          to.word() + " needs it with a secret",
          "the user, or the id of the application");
    }
  }

  /// The keys that mean nothing here.
  private List<Setting<?>> unused(FeedSettings keys) {
    List<Setting<?>> unused = new ArrayList<>();
    if (bucket == null) {
      unused.addAll(List.of(keys.endpoint, keys.region));
    }
    if (to == SinkKind.PARQUET) {
      unused.addAll(
          bucket == null ? List.of(keys.user, keys.secretFile, keys.caFile) : List.of(keys.user));
    }
    String address = bucket == null ? url : String.valueOf(bucket.endpoint());
    if (to == SinkKind.ALGOLIA
        || address.matches("(?i)http:.*|.*[?&](ssl|tls)\\w*=(?!true|verify-full).*")) {
      unused.add(keys.caFile);
    }
    if (collection != null) {
      unused.add(keys.where);
    }
    return unused;
  }

  /// What it writes to, for people.
  public String place() {
    return to.word() + " " + (url.isEmpty() ? user : url) + " " + there;
  }
}
