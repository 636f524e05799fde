package dev.pinfold.node.config;

import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.databases.GraphMapping;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.SecretFile;
import dev.pinfold.node.config.value.SecretFiles;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.ValueTypes;
import dev.pinfold.pins.KeyRange;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/// The configuration of one change feed.
///
/// @param url the sink's URL or an absolute directory path; empty for Algolia's default hosts
/// @param there the name of the target index, table, schema, collection or folder
/// @param collection the source collection; null for pins
/// @param range the pins that the feed delivers
/// @param fields the document fields that become columns or properties
/// @param partitionKey the field by whose month a PostgreSQL table is partitioned, or null
/// @param graph null unless documents are written to Neo4j
/// @param secret null without a secret file, or if that file contains AWS credentials
/// @param defaultCredentials whether the cloud's SDK may search for credentials
/// @param signing null unless requests are signed for Amazon OpenSearch Service
/// @param bucket null unless files are written to an object store
/// @param heartbeat null for the sink's default
public record FeedConfig(
    String name,
    SinkKind to,
    String url,
    String there,
    @Nullable String collection,
    List<String> where,
    KeyRange range,
    List<DocumentField> fields,
    @Nullable DocumentField partitionKey,
    @Nullable GraphMapping graph,
    @Nullable String user,
    @Nullable SecretFile secret,
    boolean defaultCredentials,
    @Nullable Signing signing,
    @Nullable Path authorities,
    @Nullable Bucket bucket,
    @Nullable Duration heartbeat,
    Duration checkEvery,
    Duration alertAfter) {

  /// The settings for AWS Signature Version 4.
  ///
  /// @param credentials an AWS credentials file; null for the environment or the provider chain
  public record Signing(String region, @Nullable Path credentials) {}

  /// Reads a feed's keys. Returns null if its sink type is missing or invalid.
  static @Nullable FeedConfig read(ConfigReader reader, FeedSettings keys) {
    SinkKind to = reader.get(keys.to);
    if (to == null) {
      if (reader.sound(keys.to)) {
        reader.wrong(
            keys.to,
            "must be set to the feed's sink type",
            ValueTypes.choice(SinkKind.class).allowed());
      }
      return null;
    }
    String url = Objects.requireNonNullElse(reader.get(keys.url), "");
    List<String> where = reader.get(keys.where);
    if (where != null && where.isEmpty()) {
      reader.wrong(keys.where, "must not be an empty list", "a list of owners, or null for all");
    }
    String name = reader.get(keys.name);
    String what = reader.get(keys.what);
    List<DocumentField> fields = reader.get(keys.fields);
    Path authorities = reader.get(keys.caFile);
    Bucket bucket = bucket(reader, keys, url, authorities);
    String awsRegion = reader.get(keys.awsRegion);
    Signing signing =
        awsRegion == null || to != SinkKind.OPENSEARCH
            ? null
            : new Signing(awsRegion, reader.load(keys.secretFile, file -> file));
    Function<Path, Secret> format = to.isWarehouse() ? SecretFiles::key : SecretFiles::password;
    FeedConfig config =
        new FeedConfig(
            keys.feed,
            to,
            url,
            Objects.requireNonNullElse(
                name,
                what.equals("pins") || to == SinkKind.NEO4J
                    ? to.usualName
                    : keys.feed.replace('-', '_')),
            what.equals("pins") ? null : what.substring(what.indexOf('/') + 1),
            Objects.requireNonNullElse(where, List.of()),
            KeyRange.ALL,
            fields,
            partitionKey(reader, keys, fields),
            graph(reader, keys),
            reader.get(keys.user),
            bucket == null && signing == null
                ? reader.load(keys.secretFile, file -> new SecretFile(file, format))
                : null,
            reader.get(keys.defaultCredentials),
            signing,
            authorities,
            bucket,
            reader.get(keys.heartbeat),
            reader.get(keys.checkEvery),
            reader.get(keys.alertAfter));
    config.checkForms(reader, keys);
    config.checkCredentials(reader, keys);
    for (Setting<?> key : config.unused(keys)) {
      if (reader.given().containsKey(key.path())) {
        reader.wrong(key, "has no effect on this feed", "omitting the key");
      }
    }
    return config;
  }

  private static @Nullable DocumentField partitionKey(
      ConfigReader reader, FeedSettings keys, List<DocumentField> fields) {
    String name = reader.get(keys.partitionByMonth);
    for (DocumentField field : fields) {
      if (field.name().equals(name) && field.type() == DocumentField.Type.TIMESTAMP) {
        return field;
      }
    }
    if (name != null && reader.sound(keys.fields)) {
      reader.wrong(
          keys.partitionByMonth,
          "does not name a timestamp field",
          "a name in " + keys.fields.path() + " with the type timestamp");
    }
    return null;
  }

  private static @Nullable GraphMapping graph(ConfigReader reader, FeedSettings keys) {
    String label = reader.get(keys.node);
    GraphMapping relationship = reader.get(keys.relationship);
    if (label != null && relationship != null) {
      reader.wrong(
          keys.relationship, "conflicts with " + keys.node.path(), "only one of the two keys");
    }
    return label == null ? relationship : new GraphMapping.Nodes(label);
  }

  private static @Nullable Bucket bucket(
      ConfigReader reader, FeedSettings keys, String url, @Nullable Path authorities) {
    URI endpoint = reader.get(keys.endpoint);
    String region = reader.get(keys.region);
    if (endpoint != null && endpoint.getUserInfo() != null) {
      reader.wrong(keys.endpoint, "must not contain credentials", keys.secretFile.path());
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
      reader.wrong(keys.url, "is not a valid address for " + to.word(), to.example);
    }
    if (!there.matches(to.names)) {
      reader.wrong(keys.name, "is not a valid name for " + to.word(), to.names);
    }
    if (to == SinkKind.NEO4J
        && collection != null
        && graph == null
        && reader.sound(keys.node, keys.relationship)) {
      reader.wrong(
          keys.node,
          "is required for documents in neo4j unless relationship is set",
          "a node label, such as User");
    }
  }

  private void checkCredentials(ConfigReader reader, FeedSettings keys) {
    if (defaultCredentials && reader.given().containsKey(keys.secretFile.path())) {
      reader.wrong(
          keys.defaultCredentials,
          "conflicts with " + keys.secretFile.path(),
          "only one of the two keys");
    }
    if (to == SinkKind.BIGQUERY) {
      // An emulator needs no credentials.
      boolean lacks = secret == null && !defaultCredentials && !url.contains("endpoint=http:");
      if (lacks && reader.sound(keys.secretFile, keys.defaultCredentials)) {
        reader.wrong(
            keys.secretFile,
            "is required for bigquery unless default-credentials is true",
            "a file with the JSON key of a service account");
      }
      return;
    }
    boolean needsBoth =
        to == SinkKind.ALGOLIA
            || to == SinkKind.SNOWFLAKE
            || (to == SinkKind.MONGODB && user != null);
    if (needsBoth && secret == null && reader.sound(keys.secretFile)) {
      reader.wrong(
          keys.secretFile, "is required for " + to.word(), "a file with the key or password");
    }
    if (user == null
        && (needsBoth || (secret != null && !to.searches() && to != SinkKind.PARQUET))) {
      reader.wrong(
          keys.user,
          "is required for " + to.word() + " when a secret is used",
          "the user name, or the application ID");
    }
  }

  /// Returns the keys that do not apply to this feed.
  private List<Setting<?>> unused(FeedSettings keys) {
    List<Setting<?>> unused = new ArrayList<>();
    if (bucket == null) {
      unused.addAll(List.of(keys.endpoint, keys.region));
    }
    if (to == SinkKind.PARQUET) {
      unused.addAll(
          bucket == null ? List.of(keys.user, keys.secretFile, keys.caFile) : List.of(keys.user));
    }
    if (signing == null) {
      unused.add(keys.awsRegion);
    }
    if (signing != null || to == SinkKind.BIGQUERY) {
      unused.add(keys.user);
    } else if (bucket == null) {
      unused.add(keys.defaultCredentials);
    }
    String address = bucket == null ? url : String.valueOf(bucket.endpoint());
    if (to == SinkKind.ALGOLIA
        || to.isWarehouse()
        || address.matches("(?i)http:.*|.*[?&](ssl|tls)\\w*=(?!true|verify-full).*")) {
      unused.add(keys.caFile);
    }
    if (collection != null) {
      unused.add(keys.where);
    }
    if (collection != null || to == SinkKind.PARQUET || to == SinkKind.NEO4J) {
      unused.add(keys.parts);
    }
    boolean isTable = collection != null && to == SinkKind.POSTGRESQL;
    boolean isGraph = collection != null && to == SinkKind.NEO4J;
    if (!isTable) {
      unused.add(keys.partitionByMonth);
    }
    if (!isGraph) {
      unused.addAll(List.of(keys.node, keys.relationship));
    }
    if (!isTable && !isGraph) {
      unused.add(keys.fields);
    }
    return unused;
  }

  /// Returns the feeds that divide this one's pins.
  ///
  /// @param count a power of two
  List<FeedConfig> divided(int count) {
    return count == 1
        ? List.of(this)
        : KeyRange.ALL.at(Integer.numberOfTrailingZeros(count)).stream()
            .map(part -> part(part, (part.index() + 1) + "of" + count))
            .toList();
  }

  private FeedConfig part(KeyRange part, String suffix) {
    return new FeedConfig(
        name + "-" + suffix,
        to,
        url,
        there + "_" + suffix,
        collection,
        where,
        part,
        fields,
        partitionKey,
        graph,
        user,
        secret,
        defaultCredentials,
        signing,
        authorities,
        bucket,
        heartbeat,
        checkEvery,
        alertAfter);
  }

  /// Describes the feed's destination.
  public String place() {
    String place = to.word() + " " + (url.isEmpty() ? user : url) + " " + there;
    return graph == null ? place : place + " " + graph.pattern();
  }
}
