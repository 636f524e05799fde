package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.cql.pins.rows.EntryValidator;
import dev.pinfold.cql.pins.writers.Watermark;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore.PinPage;
import dev.pinfold.pins.PinStore.RequestPage;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.RequestQuery;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Secondary indexes: all lists and queues of pins and requests.
///
/// A change inserts its new entries before the decision and deletes its old ones after it. So
/// current entries are never missing; stale ones are possible, and readers validate all.
///
/// Safe for use by many threads.
public final class Lists implements AutoCloseable {

  /// Maximum clock skew of a node that begins to write.
  private static final long SKEW_MICROS = 2_000_000;

  private final SlicedList sliced;
  private final ListScan scan;
  private final RequestLists requests;
  private final PeerQueues peers;
  private final ExpiryQueues ends;
  private final PlacementIndex placements;
  private final BackgroundTasks chores = new BackgroundTasks();

  /// @param clock of rules and due times
  /// @param settled low watermark of all writers: every change below it is decided, and its entries
  ///   are durable
  /// @param isWhole whether the lists by tag and priority have all requests
  public Lists(
      Cql cql, EntryValidator witness, Clock clock, LongSupplier settled, BooleanSupplier isWhole) {
    LongSupplier surely = () -> settled.getAsLong() - SKEW_MICROS;
    Widths widths = new Widths(cql, clock, Widths.Limits.DEFAULT);
    SliceDirectory directory = new SliceDirectory(cql, Widths.Limits.DEFAULT.cached());
    this.scan = new ListScan(cql, directory);
    this.sliced = new SlicedList(cql, widths, directory, surely, chores);
    CheckedLists checked = new CheckedLists(cql, sliced, witness, surely, chores);
    this.requests = new RequestLists(sliced, checked, witness, isWhole);
    this.peers = new PeerQueues(sliced, checked);
    this.ends = new ExpiryQueues(cql, sliced, checked);
    this.placements = new PlacementIndex(cql, witness, surely, chores);
  }

  /// Returns the index of placements by peer.
  public PlacementIndex placements() {
    return placements;
  }

  // ---- changes

  /// Computes the changes of lists.
  ///
  /// @param before null if there was no pin
  /// @param after null if the pin is removed
  /// @param replaced old state of the existing requests in `put`, with the old status
  /// @param put created or changed requests, in their new state
  /// @param removed requests, in their old state
  public ListDelta delta(
      @Nullable Pin before,
      @Nullable Pin after,
      List<PinRequest> replaced,
      List<PinRequest> put,
      List<PinRequest> removed) {
    Set<Entry> had = new HashSet<>();
    Set<Entry> has = new HashSet<>();
    Set<RequestId> whole = new HashSet<>();
    for (PinRequest request : replaced) {
      Entries.of(request, had);
      whole.add(request.id());
    }
    for (PinRequest request : removed) {
      Entries.of(request, had);
      whole.add(request.id());
    }
    for (PinRequest request : put) {
      Entries.of(request, has);
      whole.add(request.id());
    }
    List<RequestChange> others =
        RequestChange.between(before, after).stream()
            .filter(change -> !whole.contains(change.id()))
            .toList();
    add(before, others, RequestChange::had, had);
    add(after, others, RequestChange::has, has);
    Set<Entry> deleted = new HashSet<>(had);
    deleted.removeAll(has);
    has.removeAll(had);
    return new ListDelta(has, deleted);
  }

  /// Adds the entries of a pin, and the status entries of requests whose options are unchanged.
  private static void add(
      @Nullable Pin pin,
      List<RequestChange> changes,
      Function<RequestChange, @Nullable PinStatus> statusOf,
      Set<Entry> entries) {
    if (pin != null) {
      Entries.of(pin, entries);
      for (RequestChange change : changes) {
        PinStatus status = statusOf.apply(change);
        if (status != null) {
          entries.add(Entries.status(change.id(), status, pin.cid()));
        }
      }
    }
  }

  /// All expected entries of a pin.
  public static Set<Entry> entriesOf(Pin pin, List<PinRequest> all) {
    Set<Entry> entries = new HashSet<>();
    Entries.of(pin, entries);
    all.forEach(request -> Entries.of(request, entries));
    return entries;
  }

  /// Whether an entry may be missing in an older keyspace, see [Coverage].
  public static boolean isLater(Entry entry) {
    return Entries.isLater(entry.list());
  }

  /// Visits the entries that readers can find, including stale ones, in no order. It skips the
  /// parts of a table that the database fails to scan, so only [#missing] proves that an entry is
  /// absent.
  public void scan(Consumer<Entry> found) {
    scan.run(found);
  }

  /// The missing ones of some entries.
  public Set<Entry> missing(Collection<Entry> entries) {
    return sliced.missing(entries);
  }

  /// Prepares the writes of a change. Reads the widths of slices.
  ///
  /// @param gone record with a limited retention left by the change, or null
  /// @param number of the change
  public ListWrites writes(ListDelta delta, @Nullable Forgettable gone, long number) {
    List<Statement<?>> puts = new ArrayList<>(gone == null ? List.of() : forgettable(gone, number));
    List<ListWrites.Placed> placed = new ArrayList<>();
    for (Entry entry : delta.put()) {
      if (entry.list().table() == ListTable.PEERS) {
        peers.added(entry);
      }
      placed.add(new ListWrites.Placed(entry.list(), sliced.put(entry, number, puts)));
    }
    List<Statement<?>> deletions = new ArrayList<>();
    delta.deleted().forEach(entry -> deletions.add(sliced.deletion(entry, number)));
    return new ListWrites(puts, deletions, placed);
  }

  /// Records that the inserted entries of a change are durable. Saves later changes some writes.
  public void written(ListWrites writes, long number) {
    writes.placed().forEach(one -> sliced.written(one.list(), one.slice(), number));
  }

  /// Inserts a record with a limited retention into its queue. To be durable before the change is
  /// decided.
  public List<Statement<?>> forgettable(Forgettable what, long number) {
    List<Statement<?>> statements = new ArrayList<>();
    Slice _ = sliced.put(Entries.forget(what), number, statements);
    return statements;
  }

  // ---- lists

  /// Requests by id, with null for missing ones.
  public List<@Nullable PinRequest> requests(List<RequestId> ids) {
    return requests.requests(ids);
  }

  /// See [dev.pinfold.pins.PinStore#requests].
  public RequestPage requests(RequestQuery query, int max, @Nullable String token) {
    return requests.requests(query, max, token);
  }

  /// See [dev.pinfold.pins.PinStore#tokenBehind].
  public static String tokenBehind(RequestId id) {
    return RequestLists.token(id);
  }

  /// See [dev.pinfold.pins.PinStore#count].
  ///
  /// @param ofOwner number of requests of the owner, by status number
  public Tally count(RequestQuery query, int max, long[] ofOwner) {
    return requests.count(query, max, ofOwner);
  }

  /// See [dev.pinfold.pins.PinStore#unsettled].
  ///
  /// @param of the peers whose placements count
  public PinPage unsettled(
      Set<PlacementStatus> statuses, int max, @Nullable String token, Collection<String> of) {
    return peers.unsettled(statuses, max, token, of);
  }

  /// See [dev.pinfold.pins.PinStore#work].
  public List<Pin> work(
      String peer, PinIntent intent, Instant now, int max, Predicate<Pin> needed) {
    return peers.work(peer, intent, now, max, needed);
  }

  /// See [dev.pinfold.pins.PinStore#due].
  public List<PinRequest> due(KeyRange range, Instant by, int max, Watermark progress) {
    return ends.due(range, by, max, progress);
  }

  /// Records older than `before`, the oldest first. A removed pin may be back.
  public List<Forgettable> forgettable(KeyRange range, Instant before, int max) {
    return ends.forgettable(range, before, max);
  }

  /// Reads recorded operations from a place of the queue on.
  public ExpiryQueues.Noted noted(Place from, int wanted) {
    return ends.noted(from, wanted);
  }

  /// Deletes forgotten records from the queue.
  ///
  /// @param number a new one, greater than those of their insertion
  public void forgotten(List<Forgettable> old, long number) {
    ends.forgotten(old, number);
  }

  /// Returns values for metrics.
  public Map<String, Long> figures() {
    return Map.of("chores_dropped", chores.dropped(), "chores_failed", chores.failed());
  }

  /// Stops the background tasks.
  @Override
  public void close() {
    chores.close();
  }

  /// Returns the request id that a page token resumes after.
  public static RequestId idIn(String token) {
    return RequestLists.parse(token);
  }
}
