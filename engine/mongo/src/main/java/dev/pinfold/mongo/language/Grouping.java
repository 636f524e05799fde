package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.ExternalSort;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.SortKey;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The `$group` stage. Groups are returned in the order of their ids.
///
/// When the groups in memory reach their limit, the values of further documents are sorted by group
/// in an [ExternalSort], and accumulated one group at a time. Each accumulator receives its values
/// in input order either way, so spilling does not change a result.
final class Grouping implements BlockingStage {
  /// The accumulators whose size does not depend on their input.
  private static final Set<String> CONSTANT =
      Set.of("$sum", "$count", "$avg", "$stdDevPop", "$stdDevSamp");

  private record Column(String name, String accumulator, Expression value) {}

  private final BsonDocument given;
  private final Context context;
  private final Expression id;
  private final List<Column> columns = new ArrayList<>();

  Grouping(BsonDocument given, Context context) {
    this.given = given;
    this.context = context;
    this.id = id(new Fields("$group", given).value("_id"), context);
    given.forEach(
        (name, value) -> {
          if (!name.equals("_id")) {
            String accumulator = Values.onlyName(value);
            columns.add(
                new Column(
                    name,
                    accumulator,
                    Expressions.compile(Values.at(value, List.of(accumulator)), context)));
          }
        });
    List<Accumulator> _ = accumulators();
  }

  /// Compiles the group key. In a key with a single field, a missing value counts as null.
  private static Expression id(BsonValue given, Context context) {
    if (given instanceof BsonDocument fields && fields.size() == 1 && !Values.isOperator(given)) {
      String name = fields.getFirstKey();
      return Expressions.compile(
          Values.document(
              name,
              Values.document(
                  "$ifNull", List.of(fields.get(name, Values.MISSING), BsonNull.VALUE))),
          context);
    }
    return Expressions.compile(given, context);
  }

  /// Returns whether the result is independent of the input order.
  static boolean isOrderless(BsonDocument given) {
    return given.entrySet().stream()
        .allMatch(
            column ->
                column.getKey().equals("_id")
                    || Set.of("$sum", "$count", "$avg", "$min", "$max")
                        .contains(Values.onlyName(column.getValue())));
  }

  private List<Accumulator> accumulators() {
    return columns.stream()
        .map(column -> Accumulator.of(column.accumulator(), context.collation()))
        .toList();
  }

  @Override
  public BlockingStage.Run start() {
    return new Groups();
  }

  private final class Group {
    private final String key;
    private final BsonValue id;
    private final List<Accumulator> accumulators = accumulators();
    private long bytes;

    Group(String key, BsonValue id) {
      this.key = key;
      this.id = id;
    }
  }

  private final class Groups implements BlockingStage.Run {
    private final MemoryBudget memory = context.memory();

    /// The accumulators use about as much memory as their specification.
    private final long groupBytes = MemoryBudget.sizeOf(given);

    private final boolean constant =
        columns.stream().allMatch(column -> CONSTANT.contains(column.accumulator()));
    private final Map<String, Group> groups = new HashMap<>();
    private final Deque<Group> sorted = new ArrayDeque<>();
    private @Nullable ExternalSort overflow;
    private long bytes;

    /// The next row of the overflow, which has the group's id and then a value for each column.
    private @Nullable BsonArray row;

    private String rowKey = "";

    @Override
    public void add(BsonDocument document) {
      BsonValue value = Values.orNull(id.of(document));
      String key = SortKey.of(value, context.collation(), false);
      Group group = overflow == null || constant ? groups.get(key) : null;
      if (group == null && overflow != null) {
        spill(overflow, key, value, document);
        return;
      }
      if (group == null) {
        group = create(key, value);
        groups.put(key, group);
      }
      for (int i = 0; i < columns.size(); i++) {
        charge(group, group.accumulators.get(i).add(columns.get(i).value().of(document)));
      }
      if (overflow == null
          && (bytes > memory.bufferBytes() * (memory.files().isAllowed() ? 1 : 3)
              || (bytes > memory.bufferBytes() / 16 && memory.isShort()))) {
        overflow = new ExternalSort(memory, Selection.ALL);
      }
    }

    private void spill(ExternalSort into, String key, BsonValue value, BsonDocument document) {
      BsonArray values = new BsonArray(columns.size() + 1);
      values.add(value);
      into.add(
          key,
          memory.scoped(
              () -> {
                columns.forEach(column -> values.add(memory.hold(column.value().of(document))));
                return new BsonDocument("", values);
              }));
    }

    private Group create(String key, BsonValue value) {
      Group group = new Group(key, value);
      charge(group, groupBytes + MemoryBudget.sizeOf(value) + 2L * key.length());
      return group;
    }

    private void charge(Group group, long growth) {
      if (growth != 0) {
        memory.reserve(growth);
        group.bytes += growth;
        bytes += growth;
      }
    }

    @Override
    public Stream<BsonDocument> results() {
      groups.values().stream()
          .sorted(Comparator.comparing(group -> group.key))
          .forEach(sorted::add);
      groups.clear();
      Stream<BsonDocument> results = LazyStreams.stream(this::next);
      if (overflow == null) {
        return results;
      }
      readRow();
      return results.onClose(overflow::close);
    }

    private void readRow() {
      BsonDocument next = Objects.requireNonNull(overflow).next();
      row = next == null ? null : next.getArray("");
      rowKey = row == null ? "" : SortKey.of(row.getFirst(), context.collation(), false);
    }

    private @Nullable BsonDocument next() {
      Group group =
          row != null && (sorted.isEmpty() || rowKey.compareTo(sorted.element().key) < 0)
              ? create(rowKey, row.getFirst())
              : sorted.poll();
      if (group == null) {
        return null;
      }
      for (; row != null && rowKey.equals(group.key); readRow()) {
        for (int i = 0; i < columns.size(); i++) {
          charge(group, group.accumulators.get(i).add(row.get(i + 1)));
        }
      }
      BsonDocument made = new BsonDocument("_id", group.id);
      for (int i = 0; i < columns.size(); i++) {
        made.put(columns.get(i).name(), group.accumulators.get(i).result());
      }
      memory.release(group.bytes);
      return memory.carry(made);
    }
  }
}
