package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The `$setWindowFields` stage. It sorts *rows*, which consist of a partition key and a document,
/// and then streams each partition through its [DocumentWindow]s.
final class WindowFields {
  private static final String STAGE = "$setWindowFields";
  private static final Set<String> RANKS = Set.of("$rank", "$denseRank", "$documentNumber");

  // The fields of a row.
  private static final String KEY = "k";
  private static final String DOCUMENT = "d";

  /// The estimated heap size of an output field's state without its values.
  private static final int OUTPUT_BYTES = 1 << 10;

  private final Context context;
  private final MemoryBudget memory;
  private final Expression partitionBy;
  private final Sorting sorting;

  // The rank operators and the windows, by the variable from which `assign` reads their result.
  private final Map<Context.Variable, String> ranks = new LinkedHashMap<>();
  private final Map<Context.Variable, DocumentWindow> windows = new LinkedHashMap<>();
  private final UnaryOperator<BsonDocument> assign;

  /// The number of rows after the current one that windows with a finite upper bound need.
  private final long lookahead;

  private final boolean readsToEnd;

  WindowFields(BsonValue given, Context context) {
    Code.FAILED_TO_PARSE.unless(given.isDocument(), STAGE + " requires a document");
    Fields fields = Fields.of(STAGE, given, "partitionBy sortBy output");
    Code.MISSING_FIELD.unless(fields.has("output"), STAGE + " requires the field 'output'");
    this.context = context;
    this.memory = context.memory();
    this.partitionBy =
        Expressions.compile(fields.all().get("partitionBy", BsonNull.VALUE), context);
    this.sorting = new Sorting(rowOrder(fields), context);

    BsonDocument output = fields.document("output");
    memory.reserve((long) OUTPUT_BYTES * output.size());
    Context results =
        context.with(IntStream.range(0, output.size()).mapToObj(i -> "r" + i).toList());
    BsonDocument assignments = new BsonDocument();
    output.forEach(
        (path, function) -> {
          requireNoParent(path, output);
          String variable = "r" + assignments.size();
          assignments.put(path, Values.of("$$" + variable));
          define(results.variable(variable), function, fields);
        });
    this.assign = Projection.adding(assignments, results);
    this.readsToEnd = windows.values().stream().anyMatch(DocumentWindow::readsToEnd);
    this.lookahead =
        windows.values().stream()
            .filter(window -> !window.readsToEnd())
            .mapToLong(DocumentWindow::upper)
            .reduce(0, Math::max);
  }

  private static BsonDocument rowOrder(Fields fields) {
    BsonDocument order = Values.document(KEY, fields.has("partitionBy") ? 1 : null);
    fields
        .document("sortBy")
        .forEach(
            (path, direction) -> {
              Code.BAD_VALUE.unless(
                  !path.isEmpty() && !path.startsWith("$"),
                  "invalid field path in sortBy: " + path);
              order.put(DOCUMENT + "." + path, direction);
            });
    return order;
  }

  private static void requireNoParent(String path, BsonDocument output) {
    List<String> names = Values.path(path);
    for (int length = 1; length < names.size(); length++) {
      if (output.containsKey(String.join(".", names.subList(0, length)))) {
        throw Code.CONFLICTING_WINDOW_OUTPUTS.of("the output paths collide at " + path);
      }
    }
  }

  private void define(Context.Variable result, BsonValue given, Fields stage) {
    Code.FAILED_TO_PARSE.unless(given.isDocument(), "an output field must be a document");
    BsonDocument function = given.asDocument();
    List<String> names = function.keySet().stream().filter(name -> !name.equals("window")).toList();
    Code.FAILED_TO_PARSE.unless(
        names.size() == 1 && names.getFirst().startsWith("$"),
        "an output field must have exactly one window operator, and may have a window");
    String operator = names.getFirst();
    if (!RANKS.contains(operator)) {
      windows.put(result, DocumentWindow.of(operator, function, stage.has("sortBy"), context));
      return;
    }
    Code.RANK_WITH_WINDOW.unless(function.size() == 1, operator + " does not accept a window");
    Code.RANK_WITH_ARGUMENT.unless(
        new BsonDocument().equals(function.get(operator)), operator + " requires the argument {}");
    Code.RANK_WITHOUT_SINGLE_SORT_KEY.unless(
        stage.document("sortBy").size() == 1,
        operator + " requires a sortBy with exactly one field");
    ranks.put(result, operator);
  }

  /// Returns the stage.
  ///
  /// @param wanted the maximum number of documents that the next stages read
  BlockingStage first(long wanted) {
    return sorting
        .first(readsToEnd || lookahead > 0 ? Selection.ALL : wanted)
        .around(
            this::rowOf,
            rows -> {
              Partitions partitions = new Partitions(rows.iterator());
              return LazyStreams.stream(partitions::next).onClose(partitions::close);
            });
  }

  private BsonDocument rowOf(BsonDocument document) {
    BsonValue key = Values.orNull(partitionBy.of(document));
    Code.TYPE_MISMATCH.unless(!key.isArray(), "partitionBy must not evaluate to an array");
    return Scored.inherit(document, Values.document(KEY, key, DOCUMENT, document));
  }

  private static BsonDocument documentOf(BsonDocument row) {
    return Scored.inherit(row, row.getDocument(DOCUMENT));
  }

  /// Splits the sorted rows into partitions.
  private final class Partitions {
    private final Iterator<BsonDocument> rows;
    private @Nullable BsonDocument unread;
    private @Nullable Partition current;

    Partitions(Iterator<BsonDocument> rows) {
      this.rows = rows;
      advance();
    }

    private void advance() {
      unread = rows.hasNext() ? rows.next() : null;
    }

    @Nullable BsonDocument next() {
      BsonDocument result = current == null ? null : current.next();
      if (result != null || unread == null) {
        return result;
      }
      close();
      BsonValue key = unread.get(KEY, BsonNull.VALUE);
      current = new Partition(LazyStreams.stream(() -> nextRow(key)));
      return current.next();
    }

    private @Nullable BsonDocument nextRow(BsonValue key) {
      BsonDocument row = unread;
      if (row == null || context.collation().compare(key, row.get(KEY, BsonNull.VALUE)) != 0) {
        return null;
      }
      advance();
      return row;
    }

    void close() {
      if (current != null) {
        current.close();
        current = null;
      }
    }
  }

  /// Computes the output fields of one partition.
  private final class Partition {
    private final Map<Context.Variable, DocumentWindow.Frame> frames = new LinkedHashMap<>();
    private final Stream<BsonDocument> source;
    private final Iterator<BsonDocument> rows;

    /// The current row and the lookahead.
    private final Deque<BsonDocument> pending = new ArrayDeque<>();

    private @Nullable List<BsonValue> previousSortKey;
    private long position;
    private long rank;
    private long denseRank;

    Partition(Stream<BsonDocument> input) {
      windows.forEach((result, window) -> frames.put(result, window.start(context)));
      source = readsToEnd ? readToEnd(input) : input;
      rows = source.iterator();
    }

    /// Passes all rows to the windows without an upper bound, and returns the rows again.
    private Stream<BsonDocument> readToEnd(Stream<BsonDocument> input) {
      // A sort without keys buffers the rows in their order, on disk if necessary.
      return new Sorting(new BsonDocument(), context)
          .first(Selection.ALL, input.map(row -> offer(row, true)));
    }

    private BsonDocument offer(BsonDocument row, boolean toUnbounded) {
      BsonDocument document = documentOf(row);
      frames.values().stream()
          .filter(frame -> frame.window().readsToEnd() == toUnbounded)
          .forEach(frame -> frame.offer(document));
      return row;
    }

    @Nullable BsonDocument next() {
      while (pending.size() <= lookahead && rows.hasNext()) {
        pending.add(offer(memory.hold(rows.next()), false));
      }
      BsonDocument row = pending.poll();
      if (row == null) {
        return null;
      }
      memory.release(row);
      frames.values().forEach(frame -> frame.moveTo(position));
      position++;
      if (!ranks.isEmpty()) {
        rank(row);
      }
      BsonDocument output =
          memory.scoped(
              () -> {
                frames.forEach((result, frame) -> result.value = memory.hold(frame.result()));
                return assign.apply(documentOf(row));
              });
      return memory.carry(Scored.inherit(row, output));
    }

    private void rank(BsonDocument row) {
      List<BsonValue> sortKey = sorting.keyOf(row);
      if (previousSortKey == null || sorting.compare(previousSortKey, sortKey) != 0) {
        rank = position;
        denseRank++;
      }
      previousSortKey = sortKey;
      ranks.forEach(
          (result, operator) ->
              result.value =
                  Numbers.narrow(
                      switch (operator) {
                        case "$rank" -> rank;
                        case "$denseRank" -> denseRank;
                        default -> position;
                      }));
    }

    void close() {
      source.close();
      frames.values().forEach(DocumentWindow.Frame::close);
      pending.forEach(memory::release);
    }
  }
}
