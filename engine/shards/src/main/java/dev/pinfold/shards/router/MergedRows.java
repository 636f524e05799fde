package dev.pinfold.shards.router;

import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.Order;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.QueryCodec;
import dev.pinfold.documents.query.Results;
import dev.pinfold.documents.query.Row;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The results of a query, merged from all shards that can have matches.
final class MergedRows implements Results, Merge.Scan {
  private final ShardedSource source;
  private final Query query;
  private final @Nullable Set<Integer> slots;
  private final Merge merge;
  private Reply.@Nullable Item item;
  private long given;

  /// @param slots the slots that can contain matches, or null for all
  MergedRows(
      ShardedSource source,
      ShardReader reader,
      int collection,
      Query query,
      @Nullable Set<Integer> slots) {
    this.source = source;
    this.query = query;
    this.slots = slots;
    this.merge = new Merge(reader, slots, collection, this, false, query.limit());
  }

  @Override
  public Request.Scan from(@Nullable Order order, byte[] behind) {
    Query rest =
        order == null || (behind.length == 0 && query.pageToken() != null)
            ? query
            : query.from(order.token(query, behind));
    return new Request.OfRows(
        QueryCodec.encode(rest),
        slots != null && slots.size() == 1 ? slots.iterator().next() : null);
  }

  @Override
  public @Nullable Order plain() {
    return query.pageToken() == null ? Order.plain(query) : null;
  }

  @Override
  public boolean next() {
    Reply.Item next = query.limit() > 0 && given >= query.limit() ? null : merge.next();
    if (next != null) {
      item = next;
      given++;
    }
    return next != null;
  }

  private Reply.Item item() {
    if (item == null) {
      throw new IllegalStateException("next() has not been called");
    }
    return item;
  }

  @Override
  public Row row() {
    return new Row(source.keyOf(item().id()), item().id(), item().document());
  }

  @Override
  public Order order() {
    return Objects.requireNonNullElseGet(merge.order(), () -> Order.plain(query));
  }

  @Override
  public byte[] place() {
    return item().place();
  }

  /// Returns the plan of the shard that expects to read the most, with statistics summed over all
  /// shards.
  @Override
  public Explanation explain() {
    List<Explanation> plans = merge.plans();
    Explanation most =
        plans.stream()
            .max(Comparator.comparingLong(Explanation::estimatedRows))
            .orElseGet(
                () ->
                    new Explanation(
                        "ids",
                        "",
                        List.of(),
                        "",
                        "none",
                        0,
                        0,
                        List.of(),
                        new Explanation.Actual(0, 0, 0)));
    return new Explanation(
        most.plan(),
        most.index(),
        most.ranges(),
        query.filter().toString(),
        most.sort(),
        sum(plans, Explanation::estimatedRows),
        sum(plans, Explanation::documents),
        most.rejected(),
        new Explanation.Actual(
            sum(plans, plan -> plan.actual().entriesRead()),
            sum(plans, plan -> plan.actual().documentsRead()),
            given));
  }

  private static long sum(List<Explanation> plans, ToLongFunction<Explanation> figure) {
    return plans.stream().mapToLong(figure).sum();
  }

  @Override
  public void close() {
    merge.close();
  }
}
