package dev.pinfold.shards.router;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.Order;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The items of a cursor on several shards, in one order. It can begin again behind its last item,
/// so it outlasts splits and moves if its [Reach] does.
///
/// For one thread. Must be closed.
final class Merge implements AutoCloseable {
  private static final int FIRST_ROWS = 128;
  private static final int ROWS_MAX = 4_096;

  /// What the batches of all shards take together, and one at least.
  private static final int BYTES_MAX = 4 << 20;
  private static final int BYTES_MIN = 16 << 10;

  /// What is read.
  interface Scan {
    /// What the shards are asked for.
    ///
    /// @param order that the rows of a query are to come in; null leaves it to each shard
    /// @param behind the place of the last item; empty for the beginning
    Request.Scan from(@Nullable Order order, byte[] behind);

    /// The order that any shard can give; null if it must not change.
    default @Nullable Order plain() {
      return null;
    }
  }

  private static final class Part {
    private final Leg leg;
    private Reply.Batch batch;
    private int at;

    Part(Leg leg, Reply.Batch batch) {
      this.leg = leg;
      this.batch = batch;
    }

    Reply.Item item() {
      return batch.items().get(at);
    }
  }

  private final Reach reach;
  private final @Nullable Set<Integer> slots;
  private final int collection;
  private final Scan scan;
  private final int cursor;
  private final List<Part> parts = new ArrayList<>();
  private final PriorityQueue<Part> heads = new PriorityQueue<>(this::compare);
  private boolean down;
  private int rows;
  private @Nullable Order order;
  private byte[] place = {};

  /// That of the last item.
  private @Nullable Part taken;

  private boolean broken;

  /// @param slots that can have items; null for all
  /// @param wanted how many items at most, or 0
  Merge(
      Reach reach,
      @Nullable Set<Integer> slots,
      int collection,
      Scan scan,
      boolean down,
      int wanted) {
    this.reach = reach;
    this.slots = slots;
    this.collection = collection;
    this.scan = scan;
    this.down = down;
    this.cursor = reach.cursor();
    this.rows = wanted == 0 ? FIRST_ROWS : Math.min(wanted, ROWS_MAX);
    reach.reading(this::open);
  }

  private int compare(Part a, Part b) {
    int ascending = Arrays.compareUnsigned(a.item().place(), b.item().place());
    return down ? -ascending : ascending;
  }

  private boolean open() {
    List<Leg> legs = reach.legs(slots);
    List<Reply.Batch> batches = open(legs, order);
    List<Order> orders =
        batches.stream().flatMap(batch -> Stream.ofNullable(batch.order())).distinct().toList();
    if (orders.size() > 1) {
      batches = agree(legs, orders);
    }
    parts.clear();
    heads.clear();
    taken = null;
    for (int i = 0; i < legs.size(); i++) {
      parts.add(new Part(legs.get(i), batches.get(i)));
    }
    if (!orders.isEmpty()) {
      Order agreed = Objects.requireNonNull(batches.getFirst().order());
      order = agreed;
      down = agreed.down();
    }
    parts.stream().filter(part -> !part.batch.items().isEmpty()).forEach(heads::add);
    return true;
  }

  private List<Reply.Batch> open(List<Leg> legs, @Nullable Order wanted) {
    Request request =
        new Request.Open(cursor, collection, scan.from(wanted, place), rows, bytes(legs.size()));
    return reach.ask(legs, _ -> request, Reply.Batch.class);
  }

  private static int bytes(int shards) {
    return Math.max(BYTES_MIN, BYTES_MAX / Math.max(1, shards));
  }

  /// An index costs a small shard little, while doing without may cost a large one much.
  private List<Reply.Batch> agree(List<Leg> legs, List<Order> orders) {
    try {
      return open(legs, Collections.max(orders, Comparator.comparingInt(Order::index)));
    } catch (ProblemException e) {
      if (!e.problem().code().equals("stale_page_token") || scan.plain() == null) {
        throw e;
      }
      return open(legs, scan.plain());
    }
  }

  /// The next item; null behind the last.
  Reply.@Nullable Item next() {
    Part last = taken;
    if (last != null && ++last.at < last.batch.items().size()) {
      heads.add(last);
    } else if (last != null && last.batch.more()) {
      reach.reading(() -> refill(last));
    }
    taken = heads.poll();
    if (taken == null) {
      return null;
    }
    place = taken.item().place();
    return taken.item();
  }

  private boolean refill(Part part) {
    if (broken) {
      open();
    } else {
      broken = true;
      rows = Math.min(ROWS_MAX, 2 * rows);
      part.batch =
          reach
              .ask(
                  List.of(part.leg),
                  _ -> new Request.More(cursor, rows, bytes(parts.size())),
                  Reply.Batch.class)
              .getFirst();
      part.at = 0;
      if (!part.batch.items().isEmpty()) {
        heads.add(part);
      }
    }
    broken = false;
    return true;
  }

  /// Null unless it is of a query on some shard.
  @Nullable Order order() {
    return order;
  }

  /// The plans of the shards, with their figures so far.
  List<Explanation> plans() {
    return parts.stream().flatMap(part -> Stream.ofNullable(part.batch.plan())).toList();
  }

  @Override
  public void close() {
    reach.close(
        parts.stream().filter(part -> part.batch.more()).map(part -> part.leg).toList(), cursor);
    parts.clear();
    heads.clear();
    taken = null;
  }
}
