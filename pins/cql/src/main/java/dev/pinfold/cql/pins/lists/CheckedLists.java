package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.cql.pins.rows.EntryValidator;
import dev.pinfold.cql.pins.rows.Found;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Validates list entries against their pins, and deletes stale ones.
///
/// The timestamp of a deletion is the pin version that proved the entry stale, or the low watermark
/// from before the read. An entry written by a change in progress has a higher timestamp and is
/// therefore not deleted.
final class CheckedLists {

  /// An entry with the current state of its pin.
  ///
  /// @param holds whether the entry is current
  record Checked(Entry entry, Found found, boolean holds) {}

  private final Cql cql;
  private final SlicedList lists;
  private final EntryValidator witness;
  private final LongSupplier settled;
  private final BackgroundTasks chores;

  CheckedLists(
      Cql cql,
      SlicedList lists,
      EntryValidator witness,
      LongSupplier settled,
      BackgroundTasks chores) {
    this.cql = cql;
    this.lists = lists;
    this.witness = witness;
    this.settled = settled;
    this.chores = chores;
  }

  /// Validates entries, in their order.
  List<Checked> check(List<SlicedList.Hint> hints) {
    if (hints.isEmpty()) {
      return List.of();
    }
    long before = settled.getAsLong();
    List<@Nullable RequestId> ids = new ArrayList<>();
    List<Cid> cids = new ArrayList<>();
    for (SlicedList.Hint hint : hints) {
      ids.add(request(hint.entry()));
      cids.add(hint.entry().cid());
    }
    List<Found> found = witness.look(ids, cids);
    List<Checked> checked = new ArrayList<>();
    List<Statement<?>> deletions = new ArrayList<>();
    for (int i = 0; i < hints.size(); i++) {
      SlicedList.Hint hint = hints.get(i);
      boolean holds = holds(hint.entry(), found.get(i));
      checked.add(new Checked(hint.entry(), found.get(i), holds));
      long asOf = Math.max(found.get(i).version(), before - 1);
      if (!holds && asOf > 0) {
        deletions.add(lists.deletion(hint, asOf));
      }
    }
    if (!deletions.isEmpty()) {
      chores.add(() -> cql.writeDeferred(deletions));
    }
    return List.copyOf(checked);
  }

  /// Returns a recent state of the pin that had a peer's entry, without a read, or null.
  @Nullable Found recent(Entry entry) {
    Stored stored = witness.recent(entry.cid());
    Found found = new Found(null, stored.pin(), stored.number());
    return holds(entry, found) ? found : null;
  }

  private static @Nullable RequestId request(Entry entry) {
    if (entry.list().table() == ListTable.PEERS) {
      return null;
    }
    ByteBuffer id = entry.place().id().duplicate();
    return new RequestId(new UUID(id.getLong(), id.getLong()));
  }

  private static boolean holds(Entry entry, Found found) {
    Set<Entry> entries = new HashSet<>();
    if (entry.list().table() == ListTable.PEERS) {
      if (found.pin() != null) {
        Entries.of(found.pin(), entries);
      }
    } else if (found.request() != null) {
      Entries.of(found.request(), entries);
    }
    return entries.contains(entry);
  }
}
