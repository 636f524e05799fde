package dev.pinfold.mongo.commands;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.language.Pipeline;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.language.ViewQuery;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.View;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Reads views for one request. It keeps the definitions that it has checked, so that a concurrent
/// `collMod` cannot lead the request into a cycle or past a limit.
///
/// For use by one thread at a time.
final class ViewReader {
  /// The limit for views and sub-pipelines within each other.
  private static final int DEPTH_MAX = 20;

  private final Request request;
  private final Map<String, Optional<View>> known = new HashMap<>();

  ViewReader(Request request) {
    this.request = request;
  }

  /// Returns the view with a name, or null if there is none.
  @Nullable View get(String name) {
    return known
        .computeIfAbsent(
            name,
            _ ->
                Optional.ofNullable(
                    request.catalog().views().get(new Namespace(request.database, name))))
        .orElse(null);
  }

  /// Checks a view as if it were stored.
  void checkDefinition(String name, View view) {
    known.put(name, Optional.of(view));
    check(name, List.of(), view.collation());
  }

  /// Checks the views that a pipeline on a collection reads, at any depth, for cycles, collations,
  /// and the limits that bound the call stack.
  void check(String collection, List<BsonValue> stages, Collation collation) {
    new Walk(collation).pipeline(collection, stages, 0);
  }

  private final class Walk {
    private final Collation collation;
    private final Set<String> entered = new LinkedHashSet<>();
    private int stagesSeen;
    private boolean hasViews;

    Walk(Collation collation) {
      this.collation = collation;
    }

    void pipeline(@Nullable String collection, List<BsonValue> stages, int depth) {
      Operation.progress(Operation.STEP);
      View view = collection == null ? null : get(collection);
      stagesSeen += stages.size() + (view == null ? 0 : 1);
      hasViews |= view != null;
      Code.VIEW_DEPTH_LIMIT_EXCEEDED.unless(
          !hasViews || (depth <= DEPTH_MAX && stagesSeen <= Pipeline.ALL_STAGES_MAX),
          "views and sub-pipelines can be nested at most "
              + DEPTH_MAX
              + " levels deep, with at most "
              + Pipeline.ALL_STAGES_MAX
              + " stages together");
      if (collection != null && view != null) {
        Code.GRAPH_CONTAINS_CYCLE.unless(
            entered.add(collection),
            "view cycle detected: " + String.join(" => ", entered) + " => " + collection);
        Code.OPTION_NOT_SUPPORTED_ON_VIEW.unless(
            view.collation().equals(collation),
            "the view " + collection + " can be read only with its own collation");
        pipeline(view.source(), view.pipeline(), depth + 1);
        entered.remove(collection);
      }
      stages.forEach(stage -> stage(stage, depth + 1));
    }

    private void stage(BsonValue stage, int depth) {
      Operation.progress(Operation.STEP);
      String name = Values.onlyName(stage);
      BsonValue given = Values.at(stage, List.of(name));
      switch (name) {
        case "$facet" ->
            given.asDocument().values().forEach(each -> pipeline(null, each.asArray(), depth));
        case "$lookup", "$graphLookup", "$unionWith" -> {
          BsonValue source =
              given.isString()
                  ? given
                  : Values.at(given, List.of(name.equals("$unionWith") ? "coll" : "from"));
          pipeline(
              source.isString() ? Values.text(source) : null,
              Values.at(given, List.of("pipeline")) instanceof BsonArray inner ? inner : List.of(),
              depth);
        }
        default -> {}
      }
    }
  }

  /// Returns the query on the source of a view, and the stages that follow it.
  Pipeline.Split split(View view, Selection selection) {
    // Validate the filter and the sort before rewriting them.
    selection.among(Stream.empty()).close();
    Pipeline.Split split =
        new Pipeline(selection.context(), request)
            .split(ViewQuery.stages(view.pipeline(), selection));
    Selection source = split.selection();
    return selection.sort() == null && split.rest().isEmpty()
        ? new Pipeline.Split(
            new Selection(source.filter(), null, source.wanted(), source.context()), List.of())
        : split;
  }

  /// Finds documents in a view. The caller must close the stream.
  Stream<BsonDocument> find(String name, View view, Selection selection) {
    check(name, List.of(), selection.context().collation());
    return new Pipeline(selection.context(), request).run(view.source(), split(view, selection));
  }
}
