package dev.pinfold.backup;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.documents.value.ValueReader;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Appends [entries][LogicalEntry] to a logical archive during one writer's term.
///
/// Not thread-safe, except for [#term] and [#point].
final class LogicalJournal {

  /// An entry receives no more documents once it has reached this size.
  private static final int ENTRY_BYTES = 8 << 20;

  /// A restore finds the collections of its restore point within this many entries.
  private static final int CONTENTS_EVERY = 64;

  /// How long the archive may keep an old feed position while no document changes.
  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  /// The limits for one read of changed documents. Their sizes are unknown until they are read.
  private static final int READ_MAX = 128;

  private static final int READ_BYTES = 1 << 20;

  private final Database database;
  private final Archive archive;
  private final long term;
  private final InstantSource clock;
  private final Runnable requireLease;
  private final SegmentMerger merger;
  private final ClockSetbacks setbacks;
  private final RandomGenerator random = new SecureRandom();
  private final AtomicLong bytes = new AtomicLong();

  /// The last entry, which may be partial or still [#pending].
  private Position last;

  /// The position in the change feed to continue from, or null after a gap.
  private @Nullable String feed;

  /// An entry whose upload has failed but may have taken effect, so it must be sent again as it is.
  private @Nullable PackedSegment pending;

  /// The collections of the last view, or null unless its feed position is archived. While they and
  /// the feed stay the same, no view is needed.
  private @Nullable List<Contents.Described> settled;

  /// The homes of the last view.
  private @Nullable HomeLayout homes;

  private @Nullable LogicalEntry complete;
  private volatile @Nullable LogicalEntry point;
  private long contentsAt;
  private int readMax = READ_MAX;

  /// @param last the entry to continue from; after a gap, any position with the checksum 0
  /// @param feed that entry's position in the change feed, or null after a gap
  /// @param requireLease throws unless the term goes on
  LogicalJournal(
      Database database,
      Archive archive,
      long term,
      Position last,
      @Nullable String feed,
      InstantSource clock,
      Runnable requireLease) {
    this.database = database;
    this.archive = archive;
    this.term = term;
    this.last = last;
    this.feed = feed;
    this.clock = clock;
    this.requireLease = requireLease;
    this.setbacks = new ClockSetbacks(archive, clock);
    this.merger = new SegmentMerger(archive);
  }

  long term() {
    return term;
  }

  /// Returns the last restore point of this term, with its contents and without its records, or
  /// null before the first.
  @Nullable LogicalEntry point() {
    return point;
  }

  /// Returns the counter to which the size of each archived entry is added.
  AtomicLong bytes() {
    return bytes;
  }

  /// Archives the changes since the last restore point.
  ///
  /// @param always whether to add a restore point even if nothing has changed
  /// @throws ProblemException `changes_gone`, `catalog_changed`, `view_lost`
  void append(boolean always) {
    upload();
    setbacks.note(last.moment());
    String position = database.changeReader().position();
    List<Contents.Described> collections = Contents.describe(database);
    if (!always
        && position.equals(feed)
        && collections.equals(settled)
        && Objects.equals(Contents.homesOf(database), homes)) {
      return;
    }
    settled = null;
    try (DocumentCut cut = DocumentCut.take(database, position, collections)) {
      long time = Math.max(clock.millis(), last.time() + 1);
      DocumentRecords records = new DocumentRecords();
      if (feed != null) {
        cut.changedSince(feed, (collection, ids) -> read(cut, collection, ids, records));
      }
      cut.confirm();
      byte[] contents = cut.contents().bytes();
      LogicalEntry before = point;
      boolean described = before != null && Arrays.equals(before.contents(), contents);
      if (always
          || !described
          || records.size() > 0
          || LogicalEntry.isPartial(last)
          || (!cut.feed().equals(Objects.requireNonNull(before).feed())
              && time - last.time() > IDLE_MAX.toMillis())) {
        long number = last.entry() + 1;
        if (!described || number - contentsAt >= CONTENTS_EVERY) {
          contentsAt = number;
        }
        Position end =
            new Position(number, last.branch(), LogicalEntry.link(random, false), number, time);
        complete = new LogicalEntry(end, last.checksum(), cut.feed(), contents, new byte[0]);
        add(end, cut.feed(), contentsAt == number ? contents : new byte[0], records);
      }
      feed = cut.feed();
      homes = cut.contents().homes();
      settled = Objects.requireNonNull(point).feed().equals(feed) ? collections : null;
    }
  }

  private void read(
      DocumentCut cut, Contents.Described collection, Set<String> ids, DocumentRecords records) {
    List<String> all = List.copyOf(ids);
    int count = Math.min(readMax, 16);
    for (int from = 0; from < all.size(); ) {
      List<String> some = all.subList(from, Math.min(all.size(), from + count));
      from += some.size();
      // If this read fails because its response is too large, the next attempt reads less.
      readMax = Math.max(1, count / 2);
      List<@Nullable ValueReader> documents = cut.view().read(collection.name(), some);
      readMax = Math.min(READ_MAX, count * 2);
      long size = 0;
      for (int i = 0; i < some.size(); i++) {
        size -= records.size();
        records.add(collection.number(), some.get(i), documents.get(i));
        size += records.size();
        if (records.size() >= ENTRY_BYTES) {
          cut.confirm();
          addPartial(records);
        }
      }
      count = size > READ_BYTES ? Math.max(1, count / 2) : readMax;
    }
  }

  private void addPartial(DocumentRecords records) {
    Position end =
        new Position(
            last.entry() + 1,
            last.branch(),
            LogicalEntry.link(random, true),
            last.commit(),
            last.time());
    add(end, Objects.requireNonNull(feed), new byte[0], records);
  }

  private void add(Position end, String next, byte[] contents, DocumentRecords records) {
    pending = new LogicalEntry(end, last.checksum(), next, contents, records.take()).pack(term);
    last = end;
    feed = next;
    upload();
  }

  private void upload() {
    PackedSegment packed = pending;
    if (packed == null) {
      return;
    }
    requireLease.run();
    archive.put(packed.segment().name(), packed.content());
    // The upload may have outlasted the lease. The next writer continues from the entries that it
    // saw, so this one must be neither merged nor part of a base backup then.
    requireLease.run();
    pending = null;
    bytes.addAndGet(packed.content().length);
    // A merged segment must not end with a partial entry, because a restore skips such segments.
    if (!LogicalEntry.isPartial(last)) {
      point = complete;
      merger.add(packed);
    }
  }
}
