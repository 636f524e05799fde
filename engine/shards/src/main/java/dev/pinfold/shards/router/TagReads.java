package dev.pinfold.shards.router;

import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The reads of a view that covers only one hash tag. They are repeated to check whether the view
/// can move to a later snapshot.
///
/// Guarded by the lock of its view.
final class TagReads {
  /// The memory for recorded reads. A view that has read more cannot move.
  private static final int BYTES_MAX = 64 << 10;

  private static final int READ_BYTES = 64;

  private record IdRead(int collection, String id) {}

  private final int slot;
  private final Set<IdRead> ids = new HashSet<>();
  private final List<Request.Open> queries = new ArrayList<>();
  private long bytes;

  TagReads(int slot) {
    this.slot = slot;
  }

  /// Returns whether a read of the given slots, or of all if null, stays within the tag's slot.
  boolean covers(@Nullable Set<Integer> slots) {
    return slots != null && slots.stream().allMatch(each -> each == slot);
  }

  /// Records a request, and returns it.
  Request record(Request request) {
    if (request instanceof Request.Read read) {
      for (String id : read.ids()) {
        if (bytes <= BYTES_MAX && ids.add(new IdRead(read.collection(), id))) {
          bytes += READ_BYTES + id.length();
        }
      }
    } else if (request instanceof Request.Open open
        && open.scan() instanceof Request.OfRows rows
        && bytes <= BYTES_MAX) {
      bytes += READ_BYTES + rows.query().length;
      if (bytes <= BYTES_MAX) {
        queries.add(open);
      }
    }
    return request;
  }

  /// Returns whether all reads give the same results in two snapshots.
  boolean areSameIn(ShardReader earlier, ShardReader later) {
    return bytes <= BYTES_MAX
        && ids.stream().allMatch(read -> areSame(item(earlier, read), item(later, read)))
        && queries.stream()
            .allMatch(
                read -> {
                  try (Merge before = rows(earlier, read);
                      Merge after = rows(later, read)) {
                    return areSame(before::next, after::next);
                  }
                });
  }

  private Reply.@Nullable Item item(ShardReader reader, IdRead read) {
    List<Reply.Item> items =
        reader
            .ask(
                reader.connections(Set.of(slot)),
                _ -> new Request.Read(read.collection(), List.of(read.id())),
                Reply.Batch.class)
            .getFirst()
            .items();
    return items.isEmpty() ? null : items.getFirst();
  }

  private Merge rows(ShardReader reader, Request.Open read) {
    return new Merge(reader, Set.of(slot), read.collection(), (_, _) -> read.scan(), false, 0);
  }

  private static boolean areSame(
      Supplier<Reply.@Nullable Item> before, Supplier<Reply.@Nullable Item> after) {
    for (Reply.Item item = before.get(); areSame(item, after.get()); item = before.get()) {
      if (item == null) {
        return true;
      }
    }
    return false;
  }

  private static boolean areSame(Reply.@Nullable Item one, Reply.@Nullable Item other) {
    return (one == null || other == null)
        ? one == null && other == null
        : one.id().equals(other.id()) && Arrays.equals(one.document(), other.document());
  }
}
