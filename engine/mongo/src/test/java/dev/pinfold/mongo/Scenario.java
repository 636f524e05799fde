package dev.pinfold.mongo;

import com.mongodb.client.MongoClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// A sequence of commands for an empty database. [Replay] runs it.
///
/// @param watched whether change events are compared too
record Scenario(List<BsonDocument> commands, boolean watched) {
  private static final int COMMANDS = 300;

  /// The fields that make a result well defined, which shrinking must not remove.
  private static final Set<String> ESSENTIAL =
      Set.of("_id", "comment", "cursor", "limit", "sortBy", "$sort", "sort");

  static Scenario of(long seed) {
    Grammar grammar = new Grammar(seed);
    List<BsonDocument> commands = new ArrayList<>();
    for (BsonValue command : BsonArray.parse("[" + grammar.generate("setup") + "]")) {
      commands.add(command.asDocument());
    }
    while (commands.size() < COMMANDS) {
      commands.add(BsonDocument.parse(grammar.generate("Command")));
    }
    return new Scenario(
        commands, commands.stream().anyMatch(command -> command.containsKey("transaction")));
  }

  static boolean isWrite(BsonDocument command) {
    return !Set.of("find", "aggregate", "count", "distinct").contains(command.getFirstKey());
  }

  /// Runs the commands on a server, and returns the result of each.
  ///
  /// @param scans whether to forbid indexes
  List<String> results(MongoClient client, String database, boolean scans) {
    try (Replay replay = new Replay(client, database, scans)) {
      replay.begin(this);
      return commands.stream().map(replay::run).toList();
    }
  }

  /// Returns the command at a position, after the writes that precede it.
  Scenario upTo(int position) {
    return with(
        Stream.concat(
                commands.stream().limit(position).filter(Scenario::isWrite),
                Stream.of(commands.get(position)))
            .toList());
  }

  Scenario with(List<BsonDocument> others) {
    return new Scenario(others, watched);
  }

  /// Removes commands, and then fields and elements of commands, while the scenario still fails.
  Scenario shrunk(Predicate<Scenario> fails) {
    List<BsonDocument> kept = new ArrayList<>(commands);
    for (int length = Math.max(1, kept.size() / 2); length > 0; length /= 2) {
      for (int from = kept.size() - 1 - length; from >= 0; from -= length) {
        List<BsonDocument> fewer = new ArrayList<>(kept);
        fewer.subList(from, from + length).clear();
        kept = fails.test(with(fewer)) ? fewer : kept;
      }
    }
    for (int at = kept.size() - 1; at >= 0; at--) {
      List<BsonValue> candidates = smaller(kept.get(at)).toList();
      for (int next = 0; next < candidates.size(); ) {
        List<BsonDocument> changed = new ArrayList<>(kept);
        changed.set(at, candidates.get(next).asDocument());
        if (fails.test(with(changed))) {
          kept = changed;
          candidates = smaller(kept.get(at)).toList();
        } else {
          next++;
        }
      }
    }
    return with(kept);
  }

  /// Returns each value that has one field or element fewer, at any depth.
  private static Stream<BsonValue> smaller(BsonValue value) {
    if (value instanceof BsonArray array) {
      return IntStream.range(0, array.size()).boxed().flatMap(at -> smaller(array, at));
    }
    return value instanceof BsonDocument document
        ? document.entrySet().stream()
            .filter(field -> !ESSENTIAL.contains(field.getKey()))
            .flatMap(field -> smaller(document, field))
        : Stream.empty();
  }

  private static Stream<BsonValue> smaller(BsonArray array, int at) {
    BsonArray without = new BsonArray(array);
    BsonValue removed = without.remove(at);
    return Stream.concat(
        removed instanceof BsonDocument stage && stage.containsKey("$sort")
            ? Stream.empty()
            : Stream.of(without),
        smaller(removed)
            .map(
                part -> {
                  BsonArray copy = new BsonArray(array);
                  copy.set(at, part);
                  return copy;
                }));
  }

  private static Stream<BsonValue> smaller(
      BsonDocument document, Map.Entry<String, BsonValue> field) {
    BsonDocument without = document.clone();
    without.remove(field.getKey());
    // The first field of a command is its name.
    return Stream.concat(
        (field.getKey().equals(document.getFirstKey()) && field.getValue().isString())
                || field.getKey().equals("transaction")
            ? Stream.empty()
            : Stream.of(without),
        smaller(field.getValue()).map(part -> document.clone().append(field.getKey(), part)));
  }

  @Override
  public String toString() {
    return commands.stream().map(Replay::text).collect(Collectors.joining("\n"));
  }
}
