package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.language.Pipeline.Stage;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The `$facet` stage. It reads its input once, and passes each document through all sub-pipelines
/// up to their first [BlockingStage]. It stops reading when all of them have reached a `$limit`.
///
/// @param branches the compiled stages of each sub-pipeline
record Facets(Map<String, List<Stage>> branches, Context context) implements Stage {
  /// The estimated heap size of a running sub-pipeline without its documents.
  static final int BRANCH_BYTES = 1 << 10;

  /// The stages that keep no state between documents.
  private static final Set<String> STATELESS =
      Set.of(
          "$match",
          "$project",
          "$set",
          "$addFields",
          "$unset",
          "$replaceRoot",
          "$replaceWith",
          "$unwind",
          "$lookup",
          "$graphLookup");

  /// A stage that can be applied to each document separately.
  record Stateless(Stage stage) implements Stage {
    @Override
    public Stream<BsonDocument> apply(Stream<BsonDocument> documents) {
      return stage.apply(documents);
    }
  }

  /// `$skip` or `$limit`.
  record Window(long skip, long limit) implements Stage {
    @Override
    public Stream<BsonDocument> apply(Stream<BsonDocument> documents) {
      return skip == 0 ? documents.limit(limit) : documents.skip(skip);
    }
  }

  /// Returns the compiled stage with a name in the form that a sub-pipeline needs.
  static Stage ofBranch(String name, Stage stage) {
    Code.FAILED_TO_PARSE.unless(!name.equals("$facet"), "$facet cannot be used within $facet");
    return STATELESS.contains(name) ? new Stateless(stage) : stage;
  }

  /// Rewrites the sub-pipelines so that they accept their input in any order, which a full scan
  /// provides much faster. A page then sorts for itself, and keeps only its own documents.
  ///
  /// @param sort the order of the input, or empty for the default order
  /// @return null if a sub-pipeline needs all input in order, or if all are pages
  static @Nullable BsonDocument unordered(BsonDocument facets, BsonDocument sort) {
    if (sort.containsKey("$natural")) {
      return null;
    }
    BsonDocument order = Values.copy(sort);
    order.putIfAbsent("_id", Values.of(1));
    BsonDocument rewritten = new BsonDocument();
    boolean readsAll = false;
    for (Map.Entry<String, BsonValue> facet : facets.entrySet()) {
      Operation.progress(16L * Operation.STEP);
      List<BsonValue> stages = new ArrayList<>(facet.getValue().asArray());
      List<BsonValue> stateful =
          stages.stream().dropWhile(stage -> STATELESS.contains(Values.onlyName(stage))).toList();
      List<BsonValue> matched =
          stages.stream().dropWhile(stage -> Values.onlyName(stage).equals("$match")).toList();
      if (Pipeline.isOrderless(stateful)
          || (sort.isEmpty() && Pipeline.begins(stateful, "$sort"))) {
        readsAll = true;
      } else if (Pipeline.wanted(matched) != Selection.ALL && order.size() <= Sorting.KEYS_MAX) {

        stages.add(stages.size() - matched.size(), Values.document("$sort", order));
      } else {
        return null;
      }
      rewritten.put(facet.getKey(), Values.of(stages));
    }
    return readsAll ? rewritten : null;
  }

  @Override
  public Stream<BsonDocument> apply(Stream<BsonDocument> documents) {
    Map<String, Branch> all = new LinkedHashMap<>();
    branches.forEach((name, stages) -> all.put(name, new Branch(stages, context)));
    List<Branch> reading = new ArrayList<>(all.values());
    boolean _ =
        documents.allMatch(
            document -> {
              reading.removeIf(branch -> !branch.add(0, document));
              return !reading.isEmpty();
            });
    BsonDocument made = new BsonDocument();
    all.forEach(
        (name, branch) -> {
          try (Stream<BsonDocument> results = branch.results()) {
            made.put(name, Expressions.array(results, context));
          }
        });
    return Stream.of(made);
  }

  /// One run of a sub-pipeline.
  private static final class Branch {
    private final List<Stage> streaming;
    private final long[] counts;
    private final BlockingStage.Run end;

    Branch(List<Stage> stages, Context context) {
      streaming =
          stages.stream()
              .takeWhile(stage -> stage instanceof Stateless || stage instanceof Window)
              .toList();
      counts = new long[streaming.size()];
      List<Stage> rest = stages.subList(streaming.size(), stages.size());
      // A sort without keys buffers the documents in their order.
      BlockingStage buffer = new Sorting(new BsonDocument(), context).first(Selection.ALL);
      end =
          (!rest.isEmpty() && rest.getFirst() instanceof BlockingStage blocking
                  ? blocking.followedBy(Pipeline.chain(rest.subList(1, rest.size())))
                  : buffer.followedBy(Pipeline.chain(rest)))
              .start();
    }

    /// Passes a document to a stage, and returns whether the stage accepts more.
    boolean add(int at, BsonDocument document) {
      Operation.progress(Operation.STEP);
      if (at == streaming.size()) {
        end.add(document);
        return true;
      }
      if (streaming.get(at) instanceof Window(long skip, long limit)) {
        return ++counts[at] <= skip || (add(at + 1, document) && counts[at] - skip < limit);
      }
      return streaming.get(at).apply(Stream.of(document)).allMatch(each -> add(at + 1, each));
    }

    Stream<BsonDocument> results() {
      return end.results();
    }
  }
}
