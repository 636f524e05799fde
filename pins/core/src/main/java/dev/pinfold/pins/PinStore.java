package dev.pinfold.pins;

import dev.pinfold.base.SipHash;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.usage.PeerBytes;
import dev.pinfold.pins.usage.UsageCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Stores pins and their requests. Every implementation guarantees the following:
///
/// 1. An acknowledged change is durable and visible to every later read.
/// 2. All data of one pin changes atomically: placements, requests, list entries, counts and the
///    outcome of the operation.
/// 3. A command with an [Operation] is applied once. Repeating it returns the first outcome.
/// 4. A pin's version increases with every change, even if the pin is removed and created again.
/// 5. The cost of a list is proportional to its result, not to the size of the store.
///
/// Thread-safe. Calls may block.
public interface PinStore extends AutoCloseable {

  /// The most submissions in a batch.
  int BATCH_MAX = 10_000;

  /// Applies commands independently: a refusal leaves the others alone. Commands on one pin are
  /// applied in their order. Acknowledgements that the store [combines][#combinesAcknowledgements]
  /// make one change with one version.
  ///
  /// If the outcomes of a batch exceed [dev.pinfold.base.MemoryPool#batchBytes], the pins and
  /// removed requests in further outcomes may be [abridged][Pin#abridged].
  ///
  /// @return an outcome for each, in their order
  List<Outcome> apply(List<Submission> batch);

  /// Returns whether the store is marked as upgraded. No server of release 1.0.0 or earlier uses
  /// such a store or can start on it, so data that they cannot read may be written. It is false
  /// only during a rolling upgrade. Cheap enough to call for each write.
  default boolean isUpgraded() {
    return true;
  }

  /// Returns whether several servers can write to the store at the same time.
  default boolean isShared() {
    return false;
  }

  /// Returns whether the store can change several pins in one commit.
  default boolean hasTransactions() {
    return false;
  }

  /// Tries to apply a few commands in order and in one commit. Changes to one pin may share a
  /// version.
  ///
  /// @return outcomes that are all [Outcome.Done] or all [Outcome.Unknown]. The list is empty, and
  ///   nothing has changed, if a command is rejected or repeated, or without [#hasTransactions]
  default List<Outcome> tryAtomically(List<Submission> batch) {
    return List.of();
  }

  /// Applies one command.
  default Outcome apply(Submission submission) {
    return apply(List.of(submission)).getFirst();
  }

  /// Applies one command without an operation.
  default Outcome apply(Command command) {
    return apply(Submission.of(command));
  }

  /// Returns whether acknowledgements of one pin by several peers cost a single write if they are
  /// in one batch. It then pays to delay an acknowledgement until the others have arrived.
  default boolean combinesAcknowledgements() {
    return false;
  }

  /// Outcomes of past operations, in their order, as a repeated command would get them: the first
  /// outcome, marked as repeated, or a refusal as `operation_reused` if the hash differs. Null for
  /// an operation that was not done, or is forgotten.
  ///
  /// @param operations at most [#BATCH_MAX]
  List<@Nullable Outcome> outcomesOf(List<Operation> operations);

  /// The outcome of one past operation, or null.
  default @Nullable Outcome outcomeOf(Operation operation) {
    return outcomesOf(List.of(operation)).getFirst();
  }

  /// A pin, or null.
  @Nullable Pin pin(Cid cid);

  /// Returns pins in the order of `cids`, with null for each missing pin.
  List<@Nullable Pin> pins(List<Cid> cids);

  /// Returns the pin as of a change or later if the store has it in memory, and otherwise null.
  /// This saves a read for a follower of the feed, which will also see all later changes.
  default @Nullable Pin recentPin(PinChange change) {
    return null;
  }

  /// A request, or null.
  @Nullable PinRequest request(RequestId id);

  /// A pin to be shown: it may lack what another server has changed within the last second.
  default @Nullable Pin cachedPin(Cid cid) {
    return pin(cid);
  }

  /// A request to be shown, likewise.
  default @Nullable PinRequest cachedRequest(RequestId id) {
    return request(id);
  }

  /// How much text a page of requests or pins has, about, before it ends early.
  int PAGE_BYTES = 1 << 20;

  /// Requests that match a query, the newest first: by descending id. A page whose texts are long
  /// may have fewer than asked for, and not be the last.
  ///
  /// @param max the most requests, from 1 to 1,000
  /// @param token of the page before; null for the first
  RequestPage requests(RequestQuery query, int max, @Nullable String token);

  /// Returns a page token with which [#requests] resumes after an id. The id does not have to
  /// belong to an existing request.
  String tokenBehind(RequestId id);

  /// A page of requests.
  ///
  /// @param next the token of the next page; null on the last page
  record RequestPage(List<PinRequest> requests, @Nullable String next) {}

  /// Counts the requests that match a query.
  ///
  /// @param max how far to count where no count is kept
  Tally count(RequestQuery query, int max);

  /// A count.
  ///
  /// @param exact false if there are more than were counted
  record Tally(long count, boolean exact) {}

  /// Scans a consistent snapshot of all pins, in no particular order.
  PinScan scan();

  /// Splits a consistent snapshot of all pins into `parts` scans, in slot order.
  List<PinScan> scan(int parts);

  /// An iteration over pins. Used by one thread; close it soon, as it keeps overwritten data alive.
  interface PinScan extends AutoCloseable {

    /// Returns the next pin, or null at the end.
    @Nullable Pin next();

    /// The same, as far as the pinset shows it.
    default @Nullable PinsetEntry nextEntry() {
      Pin pin = next();
      return pin == null ? null : PinsetEntry.of(pin);
    }

    @Override
    void close();
  }

  /// Pins in the order of their slots, each as it is when it is read.
  ///
  /// @param after the last pin of the page before; null to begin
  List<Pin> page(@Nullable Cid after, int max);

  /// Returns the pins of a range in the same order. A shared store reads no others.
  default List<Pin> page(KeyRange range, @Nullable Cid after, int max) {
    return RangeFilters.page(this, range, after, max);
  }

  /// Returns a pin's key, which determines its [KeyRange]. It does not change within a [#history].
  default long keyOf(Cid cid) {
    byte[] bytes = cid.bytes();
    return SipHash.hash(0, 0, bytes, 0, bytes.length);
  }

  /// Pins with a placement in one of `statuses`, which must all be unsettled. A page whose texts
  /// are long may have fewer than asked for, and not be the last.
  ///
  /// @param token of the page before; null for the first
  PinPage unsettled(Set<PlacementStatus> statuses, int max, @Nullable String token);

  /// Pins with a placement in one of `statuses` on one peer. A page may have fewer than asked for,
  /// and not be the last.
  ///
  /// @param token of the page before, for the same peer; null for the first
  default PinPage unsettled(
      String peer, Set<PlacementStatus> statuses, int max, @Nullable String token) {
    PinPage all = unsettled(statuses, max, token);
    return new PinPage(
        all.pins().stream()
            .filter(pin -> {
              Placement placement = pin.placements().get(peer);
              return placement != null && statuses.contains(placement.status());
            })
            .toList(),
        all.next());
  }

  /// Returns the [abridged][Pin#abridged] pins with a placement on a peer, in a stable order. A
  /// page may be short or empty without being the last. Its token is the CID to continue after.
  ///
  /// The default scans all pins. A store with an index by peer reads only the peer's own.
  ///
  /// @param buckets selects pins by their [PinDigests#bucket]
  /// @param after any CID, or null for the first page
  default PinPage placed(String peer, BitSet buckets, @Nullable Cid after, int max) {
    return PinBatches.placed(this, peer, buckets, after, max);
  }

  /// Returns the pins of a range with a placement on a peer, like the method for buckets.
  default PinPage placed(String peer, KeyRange range, @Nullable Cid after, int max) {
    PinPage page = placed(peer, PinDigests.allBuckets(), after, max);
    return new PinPage(RangeFilters.within(this, range, page.pins(), Pin::cid), page.next());
  }

  /// Returns a peer's digest for each bucket, or an empty list if the store keeps none.
  ///
  /// Only differences are meaningful: a command changes a digest as [PinDigests#differences]
  /// defines. A digest starts at an arbitrary value, and may jump to another one, for example when
  /// the store is reopened.
  List<Long> digests(String peer);

  /// A page of pins.
  ///
  /// @param next the token of the next page; null on the last page
  record PinPage(List<Pin> pins, @Nullable String next) {}

  /// A page of operations.
  ///
  /// @param next the token of the next page; null on the last page
  record OperationPage(List<PastOperation> operations, @Nullable String next) {}

  /// Work that is due for a peer, the most urgent first. The pins may lack their metadata, which is
  /// no peer's concern.
  ///
  /// @param intent the kind of work
  List<Pin> work(String peer, PinIntent intent, Instant now, int max);

  /// Returns the same work, but may return an earlier state of a pin for which `needed` is false. A
  /// remote store then does not read the pins that the caller only counts.
  default List<Pin> work(
      String peer, PinIntent intent, Instant now, int max, Predicate<Pin> needed) {
    return work(peer, intent, now, max);
  }

  /// Returns how long a background task should wait after a poll that found no work. It is zero if
  /// reads are local.
  default Duration idlePollInterval() {
    return Duration.ZERO;
  }

  /// Whether [#work] stays empty for a peer until a command to this very object assigns it
  /// something: nothing waits for its time, and nobody else writes.
  default boolean isIdle(String peer) {
    return false;
  }

  /// Requests that expire at `by` or before, the earliest first.
  List<PinRequest> due(Instant by, int max);

  /// Returns a range's share of those requests. The share need not follow [#keyOf].
  default List<PinRequest> due(KeyRange range, Instant by, int max) {
    return RangeFilters.within(this, range, due(by, max), PinRequest::cid);
  }

  /// Events of a CID, the newest first; kept for a while after its pin is gone.
  List<PinEvent> events(Cid cid, int max);

  /// Forgets operations that were done before `before`, and events of pins that were gone by then.
  ///
  /// @return the number of forgotten ones; less than `max` if none are left
  int forget(Instant before, int max);

  /// Forgets a range's share of those records. By default, the first range has all of them.
  default int forget(KeyRange range, Instant before, int max) {
    return range.index() == 0 ? forget(before, max) : 0;
  }

  /// Changes of pins after number `after`, in order and without gaps.
  ///
  /// @param max bound after which no further number begins; changes of one number come together
  /// @throws dev.pinfold.base.ProblemException `changes_gone`
  Feed changes(long after, int max);

  /// Returns the changes of the pins of a range.
  default Feed changes(KeyRange range, long after, int max) {
    Feed page = changes(after, max);
    return new Feed(RangeFilters.within(this, range, page.changes(), PinChange::cid), page.last());
  }

  /// A page of the feed.
  ///
  /// @param last the number to continue after
  record Feed(List<PinChange> changes, long last) {}

  /// A changed pin.
  ///
  /// @param removed whether the pin is gone
  record PinChange(long number, Instant at, Cid cid, boolean removed) {}

  /// Returns the events of the commands after number `after`, in commit order. The same position
  /// always yields the same events. Installed and bulk-loaded pins have none.
  ///
  /// A store may omit the events of an owner who had no [webhook
  /// record][dev.pinfold.pins.records.RecordKind#WEBHOOKS] at the time.
  ///
  /// @param max the limit after which no further change is read
  /// @throws dev.pinfold.base.ProblemException `changes_gone`
  default RequestEvent.Page requestEvents(long after, int max) {
    throw new UnsupportedOperationException("this store has no request events");
  }

  /// Returns the events of the [owners][KeyRange#keyOfOwner] of a range.
  default RequestEvent.Page requestEvents(KeyRange owners, long after, int max) {
    RequestEvent.Page page = requestEvents(after, max);
    return new RequestEvent.Page(
        page.events().stream().filter(event -> event.isOf(owners)).toList(),
        page.last(),
        page.more());
  }

  /// Returns whether the feed continues that of a [#history], as it does after a physical restore.
  /// A number of that history is then valid, unless the restore has discarded its change.
  default boolean continues(String earlier) {
    return earlier.equals(history());
  }

  /// Names the store and its timeline. A restore starts a new one. Change numbers and page tokens
  /// are valid only under the same name.
  String history();

  /// Number of the last change in the feed.
  long lastChange();

  /// Returns a value that differs after any change in the feed. It can cost less than
  /// [#lastChange], and is not a position.
  default long changeMark() {
    return lastChange();
  }

  /// Requests of an owner by status. Exact and maintained: costs one look-up per status.
  Map<PinStatus, Long> requestCounts(int owner);

  /// Placements by status, of one peer or of all. Exact and maintained.
  Map<PlacementStatus, Long> placementCounts(@Nullable String peer);

  /// Returns the byte counters of a peer. They lack the changes that older versions have made.
  PeerBytes peerBytes(String peer);

  /// Number of pins. Exact and maintained.
  long pinCount();

  /// Returns the counters of stored bytes.
  UsageCounters usage();

  /// Returns the storage engine's metrics.
  Map<String, Map<String, Long>> figures();

  @Override
  void close();
}
