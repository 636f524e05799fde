package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.mongo.language.Operators;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Values;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BSONException;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Grows requests and stored data in every dimension, on a server with a heap of 256 MB. Each
/// request must be answered or rejected, while another user's requests keep succeeding.
///
/// `growth.txt` has a small example of each command, stage and operator. Examples of the operators
/// in the function table are generated. `target/growth.txt` reports the cases that grow faster than
/// linearly or overrun `maxTimeMS`; times are not asserted.
@Tag("drivers")
@Tag("soak")
final class GrowthTest {
  private static final long SEED = Long.getLong("pinfold.seed", 49);

  /// The largest size of a growth is tried in one of this many cases, which the seed selects.
  private static final int SAMPLED = Integer.getInteger("pinfold.growth.sampled", 4);

  /// One in this many combinations of an example and a dimension runs.
  private static final int STRIDE = Scale.of(6, 1);

  private static final List<String> DIMENSIONS =
      List.of("length", "elements", "objects", "fields", "depth", "documents");
  private static final int MAX_TIME_MILLIS = 1_000;
  private static final int INTERNAL_ERROR = 1;
  private static final String USER = "grown";
  private static final String SMALL =
      "{_id: 0, n: 1, s: 'aaa', a: [0, 1, 2], o: [{k: 1, v: 1}], p: [['k', 1]], d: {f: 1}, t: ISODate('2026-01-31T10:00:00Z')}";

  private static final List<String> REPORT = new ArrayList<>();
  private static final Map<Integer, Integer> CODES = new TreeMap<>();

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch ended = new CountDownLatch(1);
  private SmallServer server;
  private Future<Integer> bystander;

  /// A valid request. `@` stands for the collection, and `@view` for a view on it.
  private record Example(String kind, BsonValue value) {
    BsonDocument command(BsonValue subject) {
      return switch (kind) {
        case "filter" -> Values.document("find", "@", "filter", subject);
        case "expression" ->
            aggregate(
                Values.of(List.of(Values.document("$project", Values.document("x", subject)))));
        case "stage" -> aggregate(subject);
        case "update" ->
            Values.document(
                "update",
                "@",
                "updates",
                List.of(Values.document("q", new BsonDocument(), "u", subject)));
        default -> subject.asDocument();
      };
    }

    private static BsonDocument aggregate(BsonValue stages) {
      return Values.document("aggregate", "@", "pipeline", stages, "cursor", new BsonDocument());
    }

    @Override
    public String toString() {
      return new BsonDocument(kind, value).toJson();
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    server = new SmallServer(directory);
    Wire other = server.connect("other");
    bystander =
        threads.submit(
            () -> {
              try (other) {
                return makeOrdinaryRequests(other);
              }
            });
  }

  private int makeOrdinaryRequests(Wire wire) throws IOException, InterruptedException {
    int round = 0;
    do {
      BsonDocument filter = Values.document("n", round++);
      for (BsonDocument command :
          List.of(
              Values.document(
                  "insert",
                  "c",
                  "documents",
                  List.of(Values.copy(filter).append("s", Values.of("x".repeat(100_000))))),
              Values.document("find", "c", "filter", filter, "sort", json("{s: 1}")),
              Values.document(
                  "delete", "c", "deletes", List.of(Values.document("q", filter, "limit", 1))))) {
        BsonDocument response = wire.run(command);
        assertEquals(0, Wire.codeOf(response), response::toJson);
      }
    } while (!ended.await(200, TimeUnit.MILLISECONDS));
    return round;
  }

  @AfterEach
  void stop() throws Exception {
    ended.countDown();
    try (SmallServer stopping = server;
        threads) {
      stopping.assertHealthy();
      assertTrue(bystander.get() > 0);
    }
  }

  @AfterAll
  static void report() throws IOException {
    REPORT.add("responses by error code: " + CODES);
    Files.write(Path.of("target/growth.txt"), REPORT);
  }

  private static List<Example> written() throws IOException {
    try (InputStream text = GrowthTest.class.getResourceAsStream("growth.txt")) {
      return new String(text.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split(" ", 2))
          .map(parts -> new Example(parts[0], json("{v: " + parts[1] + "}").get("v")))
          .toList();
    }
  }

  /// Finds two valid calls of each function on the fields of the small document.
  private List<Example> generated() throws IOException {
    List<String> values = List.of("'$a'", "'$s'", "'$d'", "'$p'", "1", "'$t'");
    List<String> calls = new ArrayList<>(values);
    values.forEach(a -> values.forEach(b -> calls.add(a + ", " + b)));
    Collections.shuffle(calls, random);
    calls.addAll(
        List.of(
            "'$s', 0, 2",
            "2026",
            "'2026-01-31', 'UTC', '%Y-%m-%d'",
            "'$s', '$s', '$s'",
            "'$d', '$s', '$a'",
            "'$t', 'UTC'",
            "'$t', 'UTC', 'day', 1",
            "'$t', 'UTC', 'day', '$t'",
            "'$s', 'bool'",
            "'2026-01-31'",
            "'65a000000000000000000001'"));
    List<Example> found = new ArrayList<>();
    reset("c", List.of(json(SMALL)));
    try (Wire wire = server.connect(USER)) {
      for (String name : Operators.functions()) {
        int before = found.size();
        for (Iterator<String> each = calls.iterator();
            each.hasNext() && found.size() < before + 2; ) {
          Example example =
              new Example("expression", json("{" + name + ": [" + each.next() + "]}"));
          if (wire.code(on("c", example.command(example.value()), 0).asDocument()) == 0) {
            found.add(example);
          }
        }
        assertTrue(
            found.size() > before || examples().contains('"' + name + '"'),
            "add valid arguments for " + name);
      }
    }
    return found;
  }

  /// Replaces `@` with a collection, down to the depth at which the server rejects a command.
  private static BsonValue on(String collection, BsonValue value, int depth) {
    if (depth > Values.DEPTH_MAX) {
      return value;
    }
    if (value instanceof BsonDocument document) {
      BsonDocument copy = Values.copy(document);
      copy.replaceAll((_, member) -> on(collection, member, depth + 1));
      return copy;
    }
    return value instanceof BsonArray array
        ? Values.of(array.stream().map(each -> on(collection, each, depth + 1)).toList())
        : value.isString() && Values.text(value).startsWith("@")
            ? Values.of(collection + Values.text(value).substring(1))
            : value;
  }

  private void reset(String collection, List<BsonDocument> documents) throws IOException {
    try (Wire wire = server.connect(USER)) {
      for (String name : List.of(collection, collection + "view", "new", "out")) {
        assertEquals(0, wire.code(Values.document("drop", name)));
      }
      assertEquals(0, wire.code(Values.document("insert", collection, "documents", documents)));
      BsonDocument view = json("{create: '@view', viewOn: '@', pipeline: [{$set: {x: '$a'}}]}");
      assertEquals(0, wire.code(on(collection, view, 0).asDocument()));
    }
  }

  /// Runs a command at growing sizes, and reports how its time grows.
  private void grow(String name, List<Integer> sizes, IntFunction<BsonValue> commands)
      throws IOException {
    long previous = 0;
    for (int size : sizes) {
      try (Wire wire = server.connect(USER)) {
        byte[] message;
        try {
          message =
              wire.encode(
                  Values.copy(commands.apply(size).asDocument())
                      .append("maxTimeMS", Values.of(MAX_TIME_MILLIS)));
        } catch (CommandException | BSONException _) {
          return; // The command no longer fits in a message.
        }
        long start = System.nanoTime();
        wire.send(message);
        BsonDocument response = wire.receive();
        long micros = (System.nanoTime() - start) / 1_000;
        int code = Wire.codeOf(response);
        CODES.merge(code, 1, Integer::sum);
        assertNotEquals(INTERNAL_ERROR, code, name + " at " + size);
        if ((previous > 0 && micros > 20 * previous && micros > 200_000)
            || micros > (MAX_TIME_MILLIS + 1_000) * 1_000) {
          REPORT.add(
              String.format(
                  Locale.ROOT,
                  "%s at %d: %.1f ms after %.1f ms, code %d",
                  name,
                  size,
                  micros / 1e3,
                  previous / 1e3,
                  code));
        }
        previous = micros;
        if (response.containsKey("cursor")) {
          wire.run(
              Values.document(
                  "killCursors",
                  "c",
                  "cursors",
                  List.of(response.getDocument("cursor").get("id"))));
        }
        if (code == Code.MAX_TIME_M_S_EXPIRED.number()) {
          return;
        }
      } catch (IOException e) {
        server.assertHealthy();
        throw new IOException(name + " at " + size, e);
      }
    }
  }

  @Test
  void requestsGrow() throws IOException {
    int offset = 0;
    List<Example> generated = generated();
    for (Example example : Stream.concat(written().stream(), generated.stream()).toList()) {
      boolean isGenerated = generated.contains(example);
      reset("c", List.of(json(SMALL)));
      List<Growth> growths = Growth.of(example.value());
      for (Growth growth : sample(growths, offset++)) {
        // The functions share their parser, and get large arguments from stored documents.
        if (!isGenerated || growth.name().equals("depth") || random.nextInt(4 * SAMPLED) == 0) {
          List<Integer> sizes = growth.sizes();
          grow(
              example + " " + growth.name(),
              sizes.size() > 4 && random.nextInt(SAMPLED) > 0
                  ? sizes.subList(0, sizes.size() - 1)
                  : sizes,
              size -> on("c", example.command(growth.grown().apply(size)), 0));
        }
      }
    }
  }

  private static <T> List<T> sample(List<T> all, int offset) {
    int stride = Math.min(STRIDE, all.size());
    return IntStream.range(0, all.size())
        .filter(i -> i % stride == offset % stride)
        .mapToObj(all::get)
        .toList();
  }

  private static List<BsonDocument> stored(String dimension, int size) {
    BsonDocument document = json(SMALL);
    IntFunction<BsonValue> numbers = Values::of;
    Function<IntFunction<BsonValue>, BsonValue> array =
        element -> Values.of(IntStream.range(0, size).mapToObj(element).toList());
    switch (dimension) {
      case "length" -> document.put("s", Values.of("a".repeat(100 * size)));
      case "elements" -> document.put("a", array.apply(numbers));
      case "objects" ->
          document.putAll(
              Values.document(
                  "o",
                  array.apply(at -> Values.document("k", at)),
                  "p",
                  array.apply(at -> Values.of(List.of("k" + at, 1)))));
      case "fields" ->
          IntStream.range(0, size)
              .forEach(at -> document.getDocument("d").put("f" + at, Values.of(at)));
      case "depth" ->
          IntStream.range(0, size / 1_200)
              .forEach(
                  _ ->
                      List.of("a", "o")
                          .forEach(
                              name ->
                                  document.put(
                                      name,
                                      Values.of(
                                          List.of(Values.document("0", document.get(name)))))));
      default -> {
        return IntStream.range(0, size / 4)
            .mapToObj(id -> Values.copy(document).append("_id", Values.of(id)))
            .toList();
      }
    }
    return List.of(document);
  }

  @ParameterizedTest
  @FieldSource("DIMENSIONS")
  void storedDataGrows(String dimension) throws IOException {
    List<Integer> sizes = List.of(10_000, 100_000);
    List<Example> generated = generated();
    for (int size : sizes) {
      reset("c" + size, stored(dimension, size));
    }
    // Reads come first, because the other examples change the data.
    List<Example> examples = Stream.concat(generated.stream(), written().stream()).toList();
    for (Example example : sample(examples, DIMENSIONS.indexOf(dimension))) {
      grow(
          example + " on stored " + dimension,
          sizes,
          size -> on("c" + size, example.command(example.value()), 0));
    }
  }

  /// Runs a command on many connections at once.
  private void concurrently(int connections, BsonDocument command) throws Exception {
    List<Callable<Integer>> clients = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      Wire wire = server.connect(USER);
      clients.add(
          () -> {
            try (wire) {
              return wire.code(command);
            }
          });
    }
    for (Future<Integer> code : threads.invokeAll(clients)) {
      assertTrue(
          Set.of(0, 50, 146).contains(code.get()),
          command.getFirstKey() + " failed with " + code.get());
    }
  }

  @Test
  void concurrencyGrows() throws Exception {
    for (String dimension : List.of("length", "objects", "documents")) {
      reset("c", stored(dimension, 100_000));
      for (String command :
          List.of(
              "{find: 'c', singleBatch: true}",
              "{count: 'c', query: {n: 2}}",
              "{find: 'c', sort: {s: 1}, singleBatch: true}",
              "{update: 'c', updates: [{q: {}, u: [{$set: {x: {$rand: {}}}}]}]}",
              "{aggregate: 'c', pipeline: [{$group: {_id: '$_id', all: {$push: '$$ROOT'}}}, {$count: 'n'}], cursor: {}}")) {
        for (int connections : List.of(3, 30, 300)) {
          concurrently(connections, json(command).append("maxTimeMS", Values.of(MAX_TIME_MILLIS)));
        }
      }
    }
    concurrently(
        300,
        json(
            "{aggregate: 'c', pipeline: [{$limit: 1}, {$project: {n: {$size: {$range: [0, 900000]}}}}], cursor: {}, maxTimeMS: 1000}"));
    concurrently(
        30,
        Values.document(
            "insert", "new", "documents", List.of(Values.document("s", "x".repeat(8 << 20)))));
  }

  /// Repeats a command that leaves state behind until the server rejects it, and returns the code.
  private int untilRejected(IntFunction<BsonDocument> commands) throws IOException {
    try (Wire wire = server.connect(USER)) {
      int code = 0;
      for (int i = 0; code == 0 && i < 200_000; i++) {
        code = wire.code(commands.apply(i));
      }
      return code;
    }
  }

  private static BsonDocument inSession(String command, int session) {
    return json(command)
        .append("lsid", Values.document("id", ByteBuffer.allocate(16).putInt(session).array()))
        .append("txnNumber", Values.of(1L));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{find: 'length', batchSize: 0}",
        "{find: 'objects', batchSize: 0}",
        "{find: 'documents', batchSize: 1}",
        "{find: 'documents', sort: {n: 1}, batchSize: 1}",
        "{aggregate: 'documents', pipeline: [{$group: {_id: '$_id'}}], cursor: {batchSize: 1}}",
        "{aggregate: 'documents', pipeline: [{$changeStream: {}}], cursor: {}}"
      })
  void idleCursorsGrow(String command) throws IOException {
    String dimension = Values.text(json(command).values().iterator().next());
    reset(dimension, stored(dimension, 20_000));
    assertEquals(146, untilRejected(_ -> json(command)));
  }

  @Test
  void idleSessionsAndTransactionsGrow() throws IOException {
    reset("c", List.of(json(SMALL)));
    assertEquals(
        261,
        untilRejected(
            session -> inSession("{delete: 'c', deletes: [{q: {_id: 1}, limit: 1}]}", session)));
    try (Wire wire = server.connect(USER)) {
      assertEquals(0, wire.code(json("{killAllSessions: []}")));
    }
    assertEquals(
        146,
        untilRejected(
            session ->
                inSession(
                    "{insert: 'c', documents: [{s: '"
                        + "x".repeat(2_000)
                        + "'}], startTransaction: true, autocommit: false}",
                    session)));
  }

  @Test
  void validatorsGrow() throws IOException {
    BsonDocument validator =
        Values.document("n", Values.document("$in", IntStream.range(0, 10_000).boxed().toList()));
    assertEquals(
        146, untilRejected(at -> Values.document("create", "c" + at, "validator", validator)));
  }

  /// Returns a document with 12 to the power of `depth` paths, none of which looks like a map.
  private static BsonDocument tree(int depth, String prefix) {
    BsonDocument tree = new BsonDocument();
    for (int i = 0; depth > 0 && i < 12; i++) {
      tree.put(prefix + i, tree(depth - 1, prefix));
    }
    return tree;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void inferredSchemasGrow(int nameLength) throws IOException {
    List<BsonDocument> documents = List.of(tree(4, "f".repeat(nameLength)));
    assertEquals(
        146, untilRejected(at -> Values.document("insert", "c" + at, "documents", documents)));
    try (Wire wire = server.connect(USER)) {
      assertEquals(0, wire.code(json("{insert: 'small', documents: [" + SMALL + "]}")));
      assertEquals(0, wire.code(json("{dropDatabase: 1}")));
      assertEquals(0, wire.code(Values.document("insert", "again", "documents", documents)));
    }
  }

  @Test
  void collectionsGrow() throws IOException {
    try (Wire wire = server.connect(USER)) {
      for (int at = 0; at < 120_000; at++) {
        assertEquals(0, wire.code(Values.document("find", "absent" + at)));
      }
      assertEquals(0, wire.code(json("{insert: 'c', documents: [{}]}")));
    }
  }

  @Test
  void idleAndStalledConnectionsGrow() throws IOException {
    List<Wire> open = new ArrayList<>();
    try {
      byte[] start =
          ByteBuffer.allocate(100_000).order(ByteOrder.LITTLE_ENDIAN).putInt(16_000_000).array();
      int code = 0;
      while (code == 0) {
        open.add(new Wire(server.port, USER));
        code = open.getLast().login(USER);
      }
      assertEquals(List.of(146, 751), List.of(code, open.size()));
      for (Wire wire : open.subList(0, 300)) {
        wire.send(start);
      }
      for (int i = 0; i < Connections.CONNECTIONS_MAX; i++) {
        open.add(new Wire(server.port, USER));
      }
      try (Wire late = server.connect("late")) {
        assertEquals(0, late.code(json("{insert: 'c', documents: [{}]}")));
      }
    } finally {
      for (Wire wire : open) {
        wire.close();
      }
    }
  }

  /// Returns the examples as text, for [CancellationTest] to check that none is missing.
  static String examples() throws IOException {
    return written().toString();
  }
}
