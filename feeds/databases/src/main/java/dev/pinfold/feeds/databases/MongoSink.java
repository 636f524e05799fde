package dev.pinfold.feeds.databases;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.ConnectionString;
import com.mongodb.MongoBulkWriteException;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoException;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.bulk.BulkWriteError;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.BulkWriteOptions;
import com.mongodb.client.model.CountOptions;
import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.RenameCollectionOptions;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.WriteModel;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Column;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonSerializationException;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/// Stores rows in a MongoDB collection. The progress is stored in `pinfold_feeds` under the
/// collection's UUID, which survives a rename but not a drop. A delayed write loses against a
/// higher fencing token. If it arrives after a deletion, the next check repairs the row.
public final class MongoSink implements Sink.Rebuildable {
  private static final Pace PACE =
      new Pace(100, 5_000, Duration.ofMillis(200), Duration.ofSeconds(10));
  private static final ReplaceOptions UPSERT = new ReplaceOptions().upsert(true);
  static final List<String> TIMES =
      Stream.of(PinRow.COLUMNS, PinRow.REQUEST_COLUMNS, PinRow.PLACEMENT_COLUMNS)
          .<Column<?>>flatMap(List::stream)
          .filter(
              each -> each.type() == Column.Type.TIME || each.type() == Column.Type.NULLABLE_TIME)
          .map(Column::name)
          .toList();
  private static final int DUPLICATE_KEY = 11_000;

  /// Codes that blame a document: its values, depth, size, a validator or an index.
  private static final Set<Integer> OF_DATA =
      Set.of(2, 15, 52, 121, 171, 10_334, DUPLICATE_KEY, 16_755, 17_419, 17_420);

  private final Remote remote;
  private final String name;
  private final String nextName;
  private final Row.Kind kind;
  private @Nullable MongoClient client;

  /// @param remote whose path is the database
  public MongoSink(Remote remote, String name, Row.Kind kind) {
    this.remote = remote;
    this.name = name;
    this.nextName = name + "_next";
    this.kind = kind;
  }

  private MongoDatabase database() {
    String database = remote.url().getPath().substring(1);
    if (client == null) {
      MongoClientSettings.Builder settings =
          MongoClientSettings.builder()
              .applicationName("pinfold")
              .applyToClusterSettings(
                  cluster ->
                      cluster.serverSelectionTimeout(
                          Remote.CONNECTING.toSeconds(), TimeUnit.SECONDS))
              .applyToSocketSettings(
                  socket -> socket.readTimeout(Remote.CALLING.toSeconds(), TimeUnit.SECONDS))
              .applyConnectionString(new ConnectionString(withCredentials()))
              .readPreference(ReadPreference.primary())
              .writeConcern(WriteConcern.MAJORITY.withJournal(true));
      if (remote.authorities() != null) {
        settings.applyToSslSettings(
            tls -> tls.enabled(true).context(PemContext.of(null, null, remote.authorities())));
      }
      client = MongoClients.create(settings.build());
    }
    return client.getDatabase(database);
  }

  /// The driver obeys `authSource` and its like only for credentials in the address.
  private String withCredentials() {
    if (remote.user() == null || remote.secret() == null) {
      return remote.toString();
    }
    String both =
        URLEncoder.encode(remote.user(), UTF_8) + ":" + URLEncoder.encode(remote.secret(), UTF_8);
    return remote.toString().replaceFirst("//", "//" + both.replace("+", "%20") + "@");
  }

  private MongoCollection<BsonDocument> collection(String called) {
    return database().getCollection(called, BsonDocument.class);
  }

  private static <T extends @Nullable Object> T call(Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (BsonSerializationException e) {
      throw new Copy.RefusedException("MongoDB: " + e.getMessage(), e);
    } catch (MongoException e) {
      String reason = "MongoDB: " + e.getMessage();
      throw OF_DATA.contains(e.getCode())
          ? new Copy.RefusedException(reason, e)
          : new IOException(reason, e);
    }
  }

  private static void run(Runnable action) throws IOException {
    call(
        () -> {
          action.run();
          return true;
        });
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public Copy open() throws IOException {
    // Makes the collection, too.
    run(
        () ->
            collection(name)
                .createIndex(Sorts.ascending(kind == Row.Kind.PINS ? "requests.owner" : "_id")));
    return new Rows(name);
  }

  /// The second collection gets the indexes of the first.
  @Override
  public Copy openNext() throws IOException {
    open().close();
    if (isForeign(nextName)) {
      throw new IOException(
          nextName + " contains documents that no feed wrote: rename it, or cancel the rebuild");
    }
    if (isSharded(name) && !isSharded(nextName)) {
      throw new IOException(
          "%s is sharded, so its replacement must be too: run sh.shardCollection for %s, or cancel the rebuild"
              .formatted(name, nextName));
    }
    run(
        () ->
            database()
                .runCommand(
                    new BsonDocument("createIndexes", new BsonString(nextName))
                        .append(
                            "indexes",
                            collection(name)
                                .listIndexes(BsonDocument.class)
                                .into(new BsonArray()))));
    return new Rows(nextName);
  }

  @Override
  public void promote() throws IOException {
    new Rows(name).requireOurs();
    run(
        () ->
            collection(nextName)
                .renameCollection(
                    collection(name).getNamespace(),
                    new RenameCollectionOptions().dropTarget(true)));
  }

  @Override
  public void dropNext() throws IOException {
    if (isForeign(nextName)) {
      return;
    }
    if (isSharded(nextName)) {
      // The operator created this collection, and the feed could not shard a new one.
      Rows next = new Rows(nextName);
      run(() -> collection("pinfold_feeds").deleteOne(next.ofProgress()));
      run(() -> collection(nextName).deleteMany(Filters.empty()));
    } else {
      run(() -> collection(nextName).drop());
    }
  }

  /// Returns whether a collection has documents, but no progress of a feed. A feed saves its
  /// progress before its first row.
  private boolean isForeign(String called) throws IOException {
    return new Rows(called).progress() == null
        && call(
                () ->
                    collection(called).countDocuments(Filters.empty(), new CountOptions().limit(1)))
            > 0;
  }

  private boolean isSharded(String called) throws IOException {
    return call(
        () -> {
          BsonDocument hello =
              database()
                  .runCommand(new BsonDocument("isMaster", new BsonInt32(1)), BsonDocument.class);
          if (!new BsonString("isdbgrid").equals(hello.get("msg"))
              || database().listCollectionNames().filter(Filters.eq("name", called)).first()
                  == null) {
            return false;
          }
          return database()
              .runCommand(new BsonDocument("collStats", new BsonString(called)), BsonDocument.class)
              .getBoolean("sharded", BsonBoolean.FALSE)
              .getValue();
        });
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }

  private BsonDocument document(Row row) {
    return value(RowJson.tree(row::members), "")
        .asDocument()
        .append("_id", new BsonString(row.key()));
  }

  /// Plain JSON as BSON: a member such as `$date` stays a member.
  private BsonValue value(JsonNode json, String member) {
    return switch (json.getNodeType()) {
      case OBJECT -> {
        BsonDocument object = new BsonDocument();
        json.forEachEntry((key, each) -> object.put(key, value(each, key)));
        yield object;
      }
      case ARRAY -> new BsonArray(json.valueStream().map(each -> value(each, "")).toList());
      case STRING ->
          kind == Row.Kind.PINS && TIMES.contains(member)
              ? new BsonDateTime(Instant.parse(json.asText()).toEpochMilli())
              : new BsonString(json.asText());
      case NUMBER -> number(json);
      case BOOLEAN -> BsonBoolean.valueOf(json.asBoolean());
      default -> BsonNull.VALUE;
    };
  }

  private static BsonValue number(JsonNode json) {
    if (json.isInt()) {
      return new BsonInt32(json.asInt());
    }
    return json.isLong() ? new BsonInt64(json.asLong()) : new BsonDouble(json.asDouble());
  }

  private final class Rows implements Copy {
    private final String called;
    private @Nullable Boolean sharded;

    Rows(String called) {
      this.called = called;
    }

    void requireOurs() throws IOException {
      Bson foreign = Filters.not(Filters.type("_id", BsonType.STRING));
      if (call(() -> collection(called).countDocuments(foreign, new CountOptions().limit(1))) > 0) {
        throw new IOException(
            called
                + " contains documents that no feed wrote: delete them, or give the feed another name");
      }
    }

    private Bson ofProgress() {
      BsonDocument found =
          database().listCollections(BsonDocument.class).filter(Filters.eq("name", called)).first();
      return Filters.eq(found == null ? new BsonObjectId() : found.getDocument("info").get("uuid"));
    }

    @Override
    public @Nullable String progress() throws IOException {
      return call(() -> Optional.ofNullable(collection("pinfold_feeds").find(ofProgress()).first()))
          .map(saved -> saved.getString("progress").getValue())
          .orElse(null);
    }

    @Override
    public void save(String progress, long stamp) throws IOException {
      run(
          () ->
              collection("pinfold_feeds")
                  .replaceOne(
                      ofProgress(),
                      new BsonDocument("progress", new BsonString(progress)),
                      UPSERT));
    }

    @Override
    public Map<String, Refusal> write(Batch batch) throws IOException {
      if (sharded == null) {
        sharded = isSharded(called);
      }
      // An upsert into a sharded collection must contain the shard key: `_id` or the key field.
      String keyField = sharded ? kind.key() : "_id";
      Function<String, Bson> older =
          key ->
              Filters.and(
                  new BsonDocument("_id", new BsonString(key))
                      .append(keyField, new BsonString(key)),
                  Filters.not(Filters.gt("stamp", batch.stamp())));
      List<WriteModel<BsonDocument>> writes = new ArrayList<>();
      for (Row row : batch.rows()) {
        writes.add(
            new ReplaceOneModel<>(
                older.apply(row.key()),
                document(row).append("stamp", new BsonInt64(batch.stamp())),
                UPSERT));
      }
      batch.removed().keySet().forEach(key -> writes.add(new DeleteOneModel<>(older.apply(key))));
      List<String> keys = batch.keys();
      Map<String, Refusal> refusals = new HashMap<>();
      for (BulkWriteError error : call(() -> errors(writes))) {
        boolean isLate =
            error.getCode() == DUPLICATE_KEY && error.getMessage().contains(" index: _id_ ");
        if (!isLate) {
          refusals.put(
              keys.get(error.getIndex()),
              new Refusal(error.getMessage(), OF_DATA.contains(error.getCode())));
        }
      }
      return refusals;
    }

    private List<BulkWriteError> errors(List<WriteModel<BsonDocument>> writes) {
      try {
        collection(called).bulkWrite(writes, new BulkWriteOptions().ordered(false));
        return List.of();
      } catch (MongoBulkWriteException e) {
        if (e.getWriteConcernError() != null) {
          throw e;
        }
        return e.getWriteErrors();
      }
    }

    @Override
    public List<Row> differing(List<Row> rows) throws IOException {
      Set<BsonDocument> found = new HashSet<>();
      run(
          () ->
              collection(called)
                  .find(Filters.in("_id", rows.stream().map(Row::key).toList()))
                  .projection(Projections.exclude("stamp"))
                  .into(found));
      return rows.stream().filter(row -> !found.contains(document(row))).toList();
    }

    @Override
    public Page<String> keys(@Nullable String after, int max) throws IOException {
      if (after == null) {
        requireOurs();
      }
      List<String> keys = new ArrayList<>();
      run(
          () ->
              collection(called)
                  .find(Filters.gt("_id", after == null ? "" : after))
                  .projection(Projections.include("_id"))
                  .sort(Sorts.ascending("_id"))
                  .limit(max)
                  .map(found -> found.getString("_id").getValue())
                  .into(keys));
      return Page.ofKeys(keys, max);
    }
  }
}
