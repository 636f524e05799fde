package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Objects;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Turns a query on a view into a pipeline on the view's source.
public final class ViewQuery {
  private ViewQuery() {}

  /// Returns the view's stages and those of the query, each as early as possible.
  public static List<BsonValue> stages(List<BsonValue> view, Selection selection) {
    StageOrder order = new StageOrder();
    view.forEach(order::add);
    if (!selection.filter().isEmpty()) {
      order.add(Values.document("$match", selection.filter()));
    }
    if (selection.sorts()) {
      BsonDocument sort = Objects.requireNonNull(selection.sort());
      Code.INVALID_PIPELINE_OPERATOR.unless(
          !sort.containsKey("$natural"), "a view cannot be sorted by $natural");
      order.addEarlySort(sort);
    }
    if (selection.wanted() != Selection.ALL) {
      order.add(Values.document("$limit", selection.wanted()));
    }
    return order.stages();
  }
}
