package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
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

/// Merges the cursors of several shards into one ordered stream. It can reopen after its last item,
/// so it survives splits and moves if its [ShardReader] does.
///
/// Not thread-safe. Must be closed.
final class Merge implements AutoCloseable {
  private static final int FIRST_ROWS = 128;
  private static final int ROWS_MAX = 4_096;

  /// The total size of the batches of all shards. It doubles with each refill while memory is
  /// available.
  private static final int FIRST_BYTES = 128 << 10;

  private static final int BYTES_MAX = 4 << 20;

  /// The minimum size of one shard's batch.
  private static final int BYTES_MIN = 16 << 10;

  /// A batch exists as frames, as JSON and as items while it is received.
  private static final int COPIES = 4;

  private static final int ITEM_BYTES = 128;

  /// Describes the scan to run on each shard.
  interface Scan {
    /// Returns the request for the shards.
    ///
    /// @param order the required order of query results, or null to let each shard choose
    /// @param behind the position of the last item returned, or empty to start at the beginning
    Request.Scan from(@Nullable Order order, byte[] behind);

    /// Returns an order that every shard can produce, or null if the order must not change.
    default @Nullable Order plain() {
      return null;
    }
  }

  private static final class Part {
    private final ShardConnection connection;
    private Reply.Batch batch;
    private long heapBytes;
    private int at;

    Part(ShardConnection connection, Reply.Batch batch) {
      this.connection = connection;
      this.batch = batch;
      this.heapBytes = heapBytes(batch);
    }

    private static long heapBytes(Reply.Batch batch) {
      return batch.items().stream()
          .mapToLong(item -> ITEM_BYTES + item.place().length + item.document().length)
          .sum();
    }

    Reply.Item item() {
      return batch.items().get(at);
    }
  }

  private final ShardReader reader;
  private final @Nullable Set<Integer> slots;
  private final int collection;
  private final Scan scan;
  private final int cursor;
  private final List<Part> parts = new ArrayList<>();
  private final PriorityQueue<Part> heads = new PriorityQueue<>(this::compare);
  private final Operation operation = Operation.current();
  private boolean down;
  private int rows;
  private int bytes = FIRST_BYTES;

  /// The bytes reserved for the current batches.
  private long reserved;

  private @Nullable Order order;
  private byte[] place = {};

  /// The part that the last item came from.
  private @Nullable Part taken;

  private boolean broken;

  /// @param slots the slots that can contain items, or null for all
  /// @param wanted the maximum number of items, or 0 for no limit
  Merge(
      ShardReader reader,
      @Nullable Set<Integer> slots,
      int collection,
      Scan scan,
      boolean down,
      int wanted) {
    this.reader = reader;
    this.slots = slots;
    this.collection = collection;
    this.scan = scan;
    this.down = down;
    this.cursor = reader.cursor();
    this.rows = wanted == 0 ? FIRST_ROWS : Math.min(wanted, ROWS_MAX);
    reader.reading(this::open);
    try {
      reserveBatches();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private int compare(Part a, Part b) {
    int ascending = Arrays.compareUnsigned(a.item().place(), b.item().place());
    return down ? -ascending : ascending;
  }

  private boolean open() {
    List<ShardConnection> connections = reader.connections(slots);
    List<Reply.Batch> batches = open(connections, order);
    List<Order> orders =
        batches.stream().flatMap(batch -> Stream.ofNullable(batch.order())).distinct().toList();
    if (orders.size() > 1) {
      batches = agree(connections, orders);
    }
    parts.clear();
    heads.clear();
    taken = null;
    for (int i = 0; i < connections.size(); i++) {
      parts.add(new Part(connections.get(i), batches.get(i)));
    }
    if (!orders.isEmpty()) {
      Order agreed = Objects.requireNonNull(batches.getFirst().order());
      order = agreed;
      down = agreed.down();
    }
    parts.stream().filter(part -> !part.batch.items().isEmpty()).forEach(heads::add);
    return true;
  }

  private List<Reply.Batch> open(List<ShardConnection> connections, @Nullable Order wanted) {
    Request request =
        new Request.Open(
            cursor, collection, scan.from(wanted, place), rows, bytes(connections.size()));
    return reader.ask(connections, _ -> request, Reply.Batch.class);
  }

  private int bytes(int shards) {
    return Math.max(BYTES_MIN, bytes / Math.max(1, shards));
  }

  private void reserveBatches() {
    long needed = parts.stream().mapToLong(part -> part.heapBytes).sum();
    if (needed > reserved) {
      operation.reserve(needed - reserved);
    } else {
      operation.release(reserved - needed);
    }
    reserved = needed;
  }

  /// Makes all shards use the same order. Prefers an index: using one costs a small shard little,
  /// while not using one can cost a large shard a lot.
  private List<Reply.Batch> agree(List<ShardConnection> connections, List<Order> orders) {
    try {
      return open(connections, Collections.max(orders, Comparator.comparingInt(Order::index)));
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.STALE_PAGE_TOKEN) || scan.plain() == null) {
        throw e;
      }
      return open(connections, scan.plain());
    }
  }

  /// Returns the next item, or null after the last one.
  Reply.@Nullable Item next() {
    Part last = taken;
    if (last != null && ++last.at < last.batch.items().size()) {
      heads.add(last);
    } else if (last != null && last.batch.more()) {
      int larger = Math.min(BYTES_MAX, 2 * bytes);
      boolean granted = operation.tryReserve((long) COPIES * larger);
      reserved += granted ? (long) COPIES * larger : 0;
      bytes = granted ? larger : FIRST_BYTES;
      reader.reading(() -> refill(last));
      reserveBatches();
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
          reader
              .ask(
                  List.of(part.connection),
                  _ -> new Request.More(cursor, rows, bytes(parts.size())),
                  Reply.Batch.class)
              .getFirst();
      part.heapBytes = Part.heapBytes(part.batch);
      part.at = 0;
      if (!part.batch.items().isEmpty()) {
        heads.add(part);
      }
    }
    broken = false;
    return true;
  }

  /// Returns the order of the results, or null unless a shard has run a query.
  @Nullable Order order() {
    return order;
  }

  /// Returns the query plans of the shards, with their statistics so far.
  List<Explanation> plans() {
    return parts.stream().flatMap(part -> Stream.ofNullable(part.batch.plan())).toList();
  }

  @Override
  public void close() {
    operation.release(reserved);
    reserved = 0;
    reader.close(
        parts.stream().filter(part -> part.batch.more()).map(part -> part.connection).toList(),
        cursor);
    parts.clear();
    heads.clear();
    taken = null;
  }
}
