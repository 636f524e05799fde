package dev.pinfold.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.MongoDatabase;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.SortKey;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.jspecify.annotations.Nullable;

/// Runs the commands of a [Scenario] on one server, and describes each result as text that is equal
/// on two servers if they agree in everything that MongoDB specifies. The result of a write
/// includes the collection `c` after it, and its change events.
///
/// The pseudo-command `{transaction: [commands], commit: boolean}` runs a transaction.
final class Replay implements AutoCloseable {
  /// The result of a command that Pinfold rejects as not implemented.
  static final String UNSUPPORTED = "unsupported";

  static final String FAILS = "fails";
  private static final JsonWriterSettings TYPED =
      JsonWriterSettings.builder().outputMode(JsonMode.SHELL).build();
  private static final Pattern MULTI = Pattern.compile("\"multi\": true|\"limit\": 0");
  private static final BsonDocument ALL = BsonDocument.parse("{find: 'c', sort: {_id: 1}}");

  private final MongoDatabase database;
  private final ClientSession session;
  private final boolean scans;
  private MongoCursor<BsonDocument> changes;

  /// The documents that a consumer of the change stream has reconstructed, by id.
  private final Map<BsonValue, BsonValue> mirror = new HashMap<>();

  private BsonArray documents = new BsonArray();
  private BsonDocument collation = new BsonDocument();
  private boolean hasPartialIndex;
  private String state = "";

  /// @param scans whether to forbid indexes, on which some of MongoDB's results depend by accident
  Replay(MongoClient client, String database, boolean scans) {
    this.scans = scans;
    this.database = client.getDatabase(database);
    this.session = client.startSession();
  }

  /// Drops the collection, and opens a change stream if the scenario needs one.
  void begin(Scenario scenario) {
    database.getCollection("c").drop();
    if (scenario.watched()) {
      changes = database.watch().withDocumentClass(BsonDocument.class).cursor();
    }
  }

  static String text(BsonValue value) {
    return value.isDocument()
        ? value.asDocument().toJson(TYPED)
        : new BsonDocument("value", value).toJson(TYPED);
  }

  String run(BsonDocument command) {
    hasPartialIndex |=
        command.containsKey("createIndexes") && text(command).contains("partialFilterExpression");
    String result = command.containsKey("transaction") ? transaction(command) : result(command);
    if (!Scenario.isWrite(command) || result.equals(UNSUPPORTED)) {
      return result;
    }
    boolean unordered = MULTI.matcher(text(command)).find();
    if (command.containsKey("createIndexes") && result.startsWith(FAILS)) {
      // If documents violate several rules, any of them may be reported.
      return FAILS;
    }
    if (unordered && result.startsWith(FAILS) && !command.containsKey("transaction")) {
      // MongoDB does not specify which documents were written before the error.
      result(BsonDocument.parse("{delete: 'c', deletes: [{q: {}, limit: 0}]}"));
      result(Values.document("insert", "c", "documents", documents));
      events(true);
      return FAILS;
    }
    documents = batch(database.runCommand(ALL, BsonDocument.class));
    state = documents.stream().map(Replay::text).collect(Collectors.joining("\n"));
    return Stream.concat(Stream.of(result, state), events(unordered))
        .collect(Collectors.joining("\n"));
  }

  private String transaction(BsonDocument given) {
    session.startTransaction();
    List<String> results = new ArrayList<>();
    for (BsonValue command : given.getArray("transaction")) {
      results.add(result(command.asDocument()));
      if (results.getLast().startsWith(FAILS) || results.getLast().equals(UNSUPPORTED)) {
        session.abortTransaction();
        return results.getLast().equals(UNSUPPORTED) ? UNSUPPORTED : FAILS + " " + results.size();
      }
    }
    try {
      if (given.containsKey("commit")) {
        session.commitTransaction();
      } else {
        session.abortTransaction();
      }
    } catch (MongoException e) {
      results.add(failure(e.getCode()));
    }
    return String.join("\n", results);
  }

  private String result(BsonDocument command) {
    BsonDocument response;
    try {
      response =
          database.runCommand(session, scans ? scanning(command) : command, BsonDocument.class);
    } catch (MongoCommandException e) {
      return Values.of("same error code").equals(command.get("comment"))
          ? FAILS + " with code " + e.getCode()
          : failure(e.getCode());
    }
    if (command.containsKey("create")) {
      collation = command.getDocument("collation", collation);
    }
    if (response.containsKey("writeErrors")) {
      return failure(Wire.codeOf(response));
    }
    if (response.containsKey("values")) {
      return unordered(response.getArray("values"), command);
    }
    if (response.containsKey("cursor")) {
      BsonValue comment = command.get("comment", BsonNull.VALUE);
      return comment.equals(Values.of("any order"))
          ? unordered(batch(response), command)
          : batch(response).stream()
              .map(found -> text(comment.isNull() ? found : sorted(found)))
              .collect(Collectors.joining("\n"));
    }
    response.keySet().retainAll(List.of("n", "nModified", "upserted", "value", "lastErrorObject"));
    if (state.contains("NaN")) {
      // Whether NaN plus a number counts as a change depends on the bits of the NaN.
      response.remove("nModified");
    }
    if (command.containsKey("comment")) {
      response = sorted(response).asDocument();
    } else if (response.containsKey("lastErrorObject")) {
      response.put("lastErrorObject", sorted(response.get("lastErrorObject")));
    }
    return new TreeMap<>(response)
        .entrySet().stream()
            .map(field -> field.getKey() + ": " + text(field.getValue()))
            .collect(Collectors.joining(", "));
  }

  private static BsonArray batch(BsonDocument response) {
    return response.getDocument("cursor").getArray("firstBatch");
  }

  private String failure(int code) {
    // The manual says that Pinfold rejects parallel arrays even outside the filter of an index.
    boolean outsideFilter =
        !scans && hasPartialIndex && code == Code.CANNOT_INDEX_PARALLEL_ARRAYS.number();
    if (code == Code.NOT_IMPLEMENTED.number() || outsideFilter) {
      return UNSUPPORTED;
    }
    // If a document violates the rules of two indexes, either may be reported.
    if (code == Code.DUPLICATE_KEY.number() || code == Code.CANNOT_INDEX_PARALLEL_ARRAYS.number()) {
      return FAILS + " in an index";
    }
    return code == Code.INTERNAL_ERROR.number() ? FAILS + " internally" : FAILS;
  }

  private static BsonDocument scanning(BsonDocument command) {
    BsonDocument copy = command.clone();
    Stream<BsonValue> statements =
        switch (command.getFirstKey()) {
          case "update", "delete" ->
              copy.getArray(command.getFirstKey() + "s", new BsonArray()).stream();
          case "find", "aggregate", "count", "distinct", "findAndModify" -> Stream.of(copy);
          default -> Stream.empty();
        };
    statements.forEach(each -> each.asDocument().put("hint", Values.document("$natural", 1)));
    // $lookup takes no hint. A hidden index enforces its rules, but serves no query.
    copy.getArray("indexes", new BsonArray())
        .forEach(index -> index.asDocument().put("hidden", Values.of(true)));
    preventRewrite(copy);
    // MongoDB may apply a later projection before a sort, which removes scalars from its arrays.
    BsonArray stages = copy.getArray("pipeline", new BsonArray());
    for (int at = stages.size() - 1; at > 0; at--) {
      BsonDocument before = stages.get(at - 1).asDocument();
      if ((stages.get(at).asDocument().containsKey("$lookup") && isDotted(before.get("$sort")))
          || (before.get("$setWindowFields") instanceof BsonDocument windows
              && isDotted(windows.get("sortBy")))) {
        stages.add(at, Values.document("$_internalInhibitOptimization", new BsonDocument()));
      }
    }
    return copy;
  }

  private static boolean isDotted(@Nullable BsonValue sort) {
    return sort instanceof BsonDocument keys
        && keys.keySet().stream().anyMatch(path -> path.contains("."));
  }

  /// Keeps MongoDB 8.3 from rewriting the expression `{$in: ['$field', constants]}` into an index
  /// condition, which loses the collation.
  private static void preventRewrite(BsonValue value) {
    if (value instanceof BsonArray array) {
      array.forEach(Replay::preventRewrite);
    } else if (value instanceof BsonDocument document) {
      document.values().forEach(Replay::preventRewrite);
      if (document.get("$in") instanceof BsonArray operands
          && !operands.isEmpty()
          && operands.getFirst() instanceof BsonString field
          && field.getValue().startsWith("$")) {
        operands.set(
            0,
            Values.document(
                "$let", Values.document("vars", Values.document("field", field), "in", "$$field")));
      }
    }
  }

  /// Describes values whose order is unspecified, as is the choice among values that compare equal.
  private String unordered(BsonArray values, BsonDocument command) {
    Collation order = Collation.parse(command.getDocument("collation", collation));
    return values.stream()
        .map(value -> SortKey.of(value, order, false))
        .sorted()
        .map(key -> key.replace('\n', '^').replace('\r', '^') + key.hashCode())
        .collect(Collectors.joining("\n"));
  }

  /// Describes the change events since the last call by their effect on the mirror, because an
  /// update can be described in several ways.
  private Stream<String> events(boolean unordered) {
    if (changes == null) {
      return Stream.empty();
    }
    database.getCollection("end", BsonDocument.class).insertOne(new BsonDocument());
    List<BsonDocument> events = new ArrayList<>();
    for (BsonDocument event = changes.next();
        !event.getDocument("ns").getString("coll").getValue().equals("end");
        event = changes.next()) {
      BsonValue id = event.getDocument("documentKey").get("_id");
      BsonValue after = event.get("fullDocument", BsonNull.VALUE);
      if (event.get("updateDescription") instanceof BsonDocument update) {
        after = updated(mirror.get(id), update);
        // The manual says that only MongoDB reports some updates that change nothing.
        if (scans && text(sorted(after)).equals(text(sorted(mirror.get(id))))) {
          continue;
        }
      }
      mirror.put(id, after);
      events.add(Values.document("id", id, "type", event.get("operationType"), "after", after));
    }
    if (unordered) {
      events.sort(Comparator.comparing(event -> text(event.get("id"))));
    }
    return events.stream().map(event -> text(sorted(event)));
  }

  private static BsonValue updated(BsonValue before, BsonDocument update) {
    BsonDocument after = before.asDocument().clone();
    update
        .getArray("removedFields")
        .forEach(path -> set(after, Values.path(Values.text(path)), Values.MISSING));
    update
        .getDocument("updatedFields")
        .forEach((path, value) -> set(after, Values.path(path), value));
    return after;
  }

  private static void set(BsonValue in, List<String> path, BsonValue value) {
    String name = path.getFirst();
    if (path.size() > 1) {
      set(
          in.isArray() ? in.asArray().get(Values.position(name)) : in.asDocument().get(name),
          path.subList(1, path.size()),
          value);
    } else if (in instanceof BsonArray array) {
      while (array.size() <= Values.position(name)) {
        array.add(BsonNull.VALUE);
      }
      array.set(Values.position(name), value);
    } else {
      Values.put(in.asDocument(), name, value);
    }
  }

  /// Sorts the fields of all documents in a value.
  private static BsonValue sorted(BsonValue value) {
    if (value instanceof BsonDocument document) {
      BsonDocument sorted = new BsonDocument();
      new TreeMap<>(document).forEach((name, member) -> sorted.put(name, sorted(member)));
      return sorted;
    }
    return value instanceof BsonArray array
        ? new BsonArray(array.stream().map(Replay::sorted).toList())
        : value;
  }

  @Override
  public void close() {
    if (changes != null) {
      changes.close();
    }
    session.close();
  }
}
