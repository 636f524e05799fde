package dev.pinfold.shards.router;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.ChangePage;
import dev.pinfold.shards.wire.ChangePage.Handover;
import dev.pinfold.shards.wire.Request;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Merges the change logs of all shards. It has one cursor for each shard that owned slots at its
/// position, and replays the splits and merges that it finds in the logs. Slots pass from one
/// cursor to another only when both have reached the handover, which keeps each document's changes
/// in order.
///
/// Not thread-safe.
final class ShardedChangeReader implements ChangeReader {
  /// The number of changes to buffer for all shards together, and the minimum for each.
  private static final int CHANGES = 2_000;

  private static final int CHANGES_MIN = 16;

  /// The reader's state in one shard's log.
  private static final class Cursor {
    final int shard;
    final Deque<CommittedChanges> buffer = new ArrayDeque<>();
    Slots slots;

    /// The last commit that was passed, and the last that was received.
    long passed;
    long reached;

    /// The end of the log when the reader first saw it.
    long firstEnd = Long.MAX_VALUE;

    /// Whether the log is known or assumed to continue after `reached`.
    boolean more = true;

    /// The round of the last request.
    long round;

    @Nullable Handover handover;

    Cursor(int shard, Slots slots, long commit) {
      this.shard = shard;
      this.slots = slots;
      this.passed = commit;
      this.reached = commit;
    }

    /// Returns the handover that the cursor has arrived at, or null.
    @Nullable Handover arrival() {
      return buffer.isEmpty() ? handover : null;
    }

    boolean needsPage() {
      return buffer.isEmpty() && handover == null;
    }

    void pass(Handover arrived) {
      slots = arrived.after();
      handover = null;
      more = true;
    }
  }

  private final Catalog catalog;
  private final Router router;
  private final Map<Integer, Cursor> cursors = new LinkedHashMap<>();

  /// The cursor whose commit comes next, once that has been decided.
  private @Nullable Cursor next;

  private long round;

  ShardedChangeReader(Catalog catalog, ChangePosition position) {
    this.catalog = catalog;
    this.router = catalog.router();
    position
        .entries()
        .forEach(
            each ->
                cursors.put(each.shard(), new Cursor(each.shard(), each.slots(), each.commit())));
    this.next = cursors.get(position.next());
  }

  /// Returns a reader that starts at a time, or at the current end if the time is null.
  static ShardedChangeReader since(Catalog catalog, @Nullable Instant time) {
    catalog.requireWhole();
    Router router = catalog.router();
    new RetiredLogs(router).enable();
    Long millis = time == null ? null : time.toEpochMilli();
    return router.retry(
        () -> {
          List<Route> routes = router.routes(null);
          List<Long> commits =
              router.askAll(
                  routes,
                  route -> new Request.LocateChanges(route.shard(), route.slots(), millis),
                  Long.class);
          List<ChangePosition.Entry> entries = new ArrayList<>();
          for (Route route : routes) {
            entries.add(
                new ChangePosition.Entry(
                    route.shard(), route.slots(), commits.get(entries.size())));
          }
          return new ShardedChangeReader(catalog, new ChangePosition(ChangePosition.ANY, entries));
        });
  }

  @Override
  public @Nullable CommittedChanges peek() {
    while (next != null && next.buffer.isEmpty()) {
      if (next.needsPage() && next.more) {
        fetch(List.of(next));
      } else {
        next = null;
      }
    }
    if (next == null) {
      next = earliest();
    }
    return next == null ? null : next.buffer.getFirst();
  }

  /// Returns the cursor with the earliest commit, or null if no shard has one. A commit is chosen
  /// only after the idle shards were asked again, because they may have received an earlier one
  /// while its page was in flight.
  private @Nullable Cursor earliest() {
    long before = round;
    while (true) {
      while (handOver()) {
        Operation.check();
      }
      Cursor first =
          cursors.values().stream()
              .filter(cursor -> !cursor.buffer.isEmpty())
              .min(Comparator.comparing(cursor -> cursor.buffer.getFirst().time()))
              .orElse(null);
      long stale = first == null ? before : first.round;
      List<Cursor> due =
          cursors.values().stream()
              .filter(cursor -> cursor.needsPage() && (cursor.more || cursor.round <= stale))
              .toList();
      if (due.isEmpty()) {
        return first;
      }
      fetch(due);
    }
  }

  /// Replays one split or merge that the cursors have arrived at. Returns whether there was one.
  private boolean handOver() {
    for (Cursor source : cursors.values()) {
      Handover release = source.arrival();
      if (release == null || release.target() == source.shard) {
        continue;
      }
      boolean isSplit = !release.after().isEmpty();
      Cursor target =
          isSplit ? new Cursor(release.target(), Slots.NONE, 0) : cursors.get(release.target());
      if (target == null) {
        continue; // The split that creates the target is still ahead of another cursor.
      }
      if (isSplit) {
        fetch(List.of(target));
      }
      Handover acquisition = target.arrival();
      if (acquisition != null && acquisition.transfer() == release.transfer()) {
        source.pass(release);
        target.pass(acquisition);
        cursors.put(target.shard, target);
        cursors.values().removeIf(cursor -> cursor.slots.isEmpty());
        return true;
      }
      if (isSplit || (acquisition != null && acquisition.transfer() > release.transfer())) {
        throw ChangePage.gone(target.shard, "the history of its slots is not known that far back");
      }
    }
    return false;
  }

  /// Reads the next page of each cursor, from its shard or from the archive of a merged shard.
  private void fetch(List<Cursor> due) {
    catalog.requireWhole();
    round++;
    router.retry(
        () -> {
          Operation.check();
          ShardMap map = router.map();
          if (due.stream().anyMatch(cursor -> cursor.shard > map.header().lastShard())) {
            router.amend(null);
          }
          Map<Integer, Cursor> live = new LinkedHashMap<>();
          for (Cursor cursor : due.stream().filter(each -> each.round < round).toList()) {
            ChangePosition.require(cursor.shard <= map.header().lastShard());
            if (map.shard(cursor.shard) == null) {
              take(
                  cursor, new RetiredLogs(router).read(cursor.shard, cursor.slots, cursor.reached));
            } else {
              live.put(cursor.shard, cursor);
            }
          }
          int changes = Math.max(CHANGES_MIN, CHANGES / cursors.size());
          List<ChangePage> pages =
              router.askAll(
                  live.values().stream().map(each -> new Route(each.shard, each.slots, 0)).toList(),
                  route ->
                      new Request.ReadChanges(
                          route.shard(),
                          route.slots(),
                          Objects.requireNonNull(live.get(route.shard())).reached,
                          changes),
                  ChangePage.class);
          int index = 0;
          for (Cursor cursor : live.values()) {
            take(cursor, pages.get(index++));
          }
          return true;
        });
  }

  private void take(Cursor cursor, ChangePage page) {
    cursor.buffer.addAll(page.commits().stream().map(this::named).toList());
    cursor.reached = page.reached();
    cursor.passed = cursor.buffer.isEmpty() ? page.reached() : cursor.passed;
    cursor.firstEnd = Math.min(cursor.firstEnd, page.end());
    cursor.more = page.reached() < page.end();
    cursor.handover = page.handover();
    cursor.round = round;
  }

  /// Resolves the collection numbers, and omits dropped and internal collections.
  private CommittedChanges named(ChangePage.Commit commit) {
    ShardMap map = router.map();
    List<Change> changes = new ArrayList<>();
    for (ChangePage.Changed each : commit.changes()) {
      if (each.collection() > map.header().lastListing()) {
        router.amend(null);
      }
      CollectionInfo listing = map.listing(each.collection());
      if (listing != null && !ShardedDatabase.isInternal(listing.name())) {
        changes.add(new Change(listing.name(), each.id(), each.kind(), each.path()));
      }
    }
    return new CommittedChanges(commit.sequence(), Instant.ofEpochMilli(commit.millis()), changes);
  }

  @Override
  public void advance() {
    Cursor cursor = Objects.requireNonNull(next, "peek has returned no commit");
    long sequence = cursor.buffer.removeFirst().sequence();
    cursor.passed = cursor.buffer.isEmpty() ? cursor.reached : sequence;
    next = null;
  }

  @Override
  public String position() {
    return new ChangePosition(
            next == null ? ChangePosition.ANY : next.shard,
            cursors.values().stream()
                .sorted(Comparator.comparingInt(cursor -> cursor.slots.from()))
                .map(cursor -> new ChangePosition.Entry(cursor.shard, cursor.slots, cursor.passed))
                .toList())
        .text();
  }

  @Override
  public boolean isCaughtUp() {
    return cursors.values().stream().allMatch(cursor -> cursor.passed >= cursor.firstEnd);
  }

  @Override
  public List<CommittedChanges> buffered() {
    return next == null ? List.of() : List.copyOf(next.buffer);
  }
}
