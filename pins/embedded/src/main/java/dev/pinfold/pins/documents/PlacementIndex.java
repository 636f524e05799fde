package dev.pinfold.pins.documents;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.PinStore.PinPage;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/// Lists the pins of one peer in the order of a scan, by merging three index ranges:
///
/// 1. The pins that are allocated to the peer.
/// 2. The pins without allocations. They are on all peers, or are being removed.
/// 3. The pins that are [moving][PinDocument#leaving] from the peer to other peers.
///
/// The first and third range exist both for the name and for the [alias][PeerAliases] of the peer.
///
/// The engine maintains the first two ranges from a field that all versions write, so they stay
/// complete during a rolling upgrade. In an older database, the first listing starts the build of
/// the index in the background.
///
/// Thread-safe.
final class PlacementIndex implements AutoCloseable {

  private static final Logger LOG = System.getLogger(PlacementIndex.class.getName());
  private static final Duration RETRY = Duration.ofMinutes(1);

  /// Limits the duration of one call.
  private static final int ENTRIES_PER_RESULT = 100;

  private final Database database;
  private final PeerAliases aliases;
  private final PinRecords records;
  private final PeriodicTask build;
  private boolean started;

  PlacementIndex(Database database, PeerAliases aliases, PinRecords records) {
    this.records = records;
    this.aliases = aliases;
    this.database = database;
    this.build = new PeriodicTask("placement-index", this::build, RETRY);
  }

  /// Returns whether the index is complete, and starts its build otherwise.
  boolean isReady() {
    if (PinIndexes.hasByPeer(database)) {
      return true;
    }
    synchronized (this) {
      if (!started && !build.isStopped()) {
        started = true;
        build.start();
      }
    }
    return false;
  }

  private Duration build() {
    LOG.log(Logger.Level.INFO, "building the index of pins by peer");
    PinIndexes.createByPeer(
        database,
        _ -> {
          if (build.isStopped()) {
            throw new CancellationException();
          }
        });
    LOG.log(Logger.Level.INFO, "the index of pins by peer is complete");
    build.stop();
    return Duration.ZERO;
  }

  /// See [dev.pinfold.pins.PinStore#placed].
  PinPage page(String peer, BitSet buckets, @Nullable Cid after, int max) {
    List<Pin> pins = new ArrayList<>();
    try (ReadView view = database.readView()) {
      byte[] from = after == null ? null : view.sortKey(DocumentPinStore.PINS, after.toString());
      IndexScan byPeer = view.entries(DocumentPinStore.PINS, PinIndexes.BY_PEER);
      IndexScan pending = view.entries(DocumentPinStore.PINS, PinIndexes.BY_PENDING);
      try (Merge merge = new Merge(view)) {
        merge.add(byPeer.equal(OrderedKey.Special.MISSING).afterDocument(from));
        for (String stored : aliases.forms(peer)) {
          merge.add(byPeer.equal(stored).afterDocument(from));
          merge.add(pending.equal(PinDocument.leaving(stored)).afterDocument(from));
        }
        long left = (long) ENTRIES_PER_RESULT * max;
        for (String id = merge.next(); id != null; id = merge.next()) {
          if (buckets.get(PinDigests.bucket(id))) {
            Pin pin =
                records.decode(
                    Cid.parse(id),
                    Objects.requireNonNull(view.read(DocumentPinStore.PINS, id)),
                    view::read);
            if (pin.placements().containsKey(peer)) {
              pins.add(pin.abridged());
            }
          }
          if (pins.size() == max || --left == 0) {
            return new PinPage(pins, id);
          }
        }
      }
    }
    return new PinPage(pins, null);
  }

  /// Merges disjoint index ranges by the sort keys of their documents.
  private static final class Merge implements AutoCloseable {
    @SuppressWarnings("ArrayRecordComponent") // Heads are ordered, but never tested for equality.
    private record Head(IndexCursor cursor, String id, byte[] sortKey) {}

    private final ReadView view;
    private final List<IndexCursor> cursors = new ArrayList<>();
    private final PriorityQueue<Head> heads =
        new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.sortKey(), b.sortKey()));

    Merge(ReadView view) {
      this.view = view;
    }

    void add(IndexScan range) {
      cursors.add(range.open());
      advance(cursors.getLast());
    }

    @Override
    public void close() {
      cursors.forEach(IndexCursor::close);
    }

    private void advance(IndexCursor cursor) {
      if (cursor.next()) {
        String id = cursor.id();
        heads.add(new Head(cursor, id, view.sortKey(DocumentPinStore.PINS, id)));
      }
    }

    @Nullable String next() {
      Head first = heads.poll();
      if (first == null) {
        return null;
      }
      advance(first.cursor());
      return first.id();
    }
  }

  /// Stops a running build, which the next start resumes.
  @Override
  public synchronized void close() {
    build.stop();
    if (started) {
      build.join();
    }
  }
}
