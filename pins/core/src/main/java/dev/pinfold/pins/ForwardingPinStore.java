package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The base class of a [PinStore] decorator. A subclass implements `apply` and `close`.
/// Transactions are not forwarded, because they would bypass `apply`.
public abstract class ForwardingPinStore implements PinStore {

  protected ForwardingPinStore() {}

  /// Returns the store that receives the next call.
  protected abstract PinStore delegate();

  /// Runs a forwarded call. Override it to observe calls.
  ///
  /// @param operation a stable name for the kind of call
  protected <T extends @Nullable Object> T call(String operation, Supplier<T> call) {
    return call.get();
  }

  @Override
  public boolean isShared() {
    return delegate().isShared();
  }

  @Override
  public boolean isUpgraded() {
    return delegate().isUpgraded();
  }

  @Override
  public List<@Nullable Outcome> outcomesOf(List<Operation> operations) {
    return call("outcomes", () -> delegate().outcomesOf(operations));
  }

  @Override
  public @Nullable Pin pin(Cid cid) {
    return call("pin", () -> delegate().pin(cid));
  }

  @Override
  public List<@Nullable Pin> pins(List<Cid> cids) {
    return call("pins", () -> delegate().pins(cids));
  }

  @Override
  public @Nullable Pin recentPin(PinChange change) {
    return delegate().recentPin(change);
  }

  @Override
  public @Nullable Pin cachedPin(Cid cid) {
    return call("pin", () -> delegate().cachedPin(cid));
  }

  @Override
  public @Nullable PinRequest cachedRequest(RequestId id) {
    return call("request", () -> delegate().cachedRequest(id));
  }

  @Override
  public @Nullable PinRequest request(RequestId id) {
    return call("request", () -> delegate().request(id));
  }

  @Override
  public RequestPage requests(RequestQuery query, int max, @Nullable String token) {
    return call("requests", () -> delegate().requests(query, max, token));
  }

  @Override
  public String tokenBehind(RequestId id) {
    return delegate().tokenBehind(id);
  }

  @Override
  public Tally count(RequestQuery query, int max) {
    return call("count", () -> delegate().count(query, max));
  }

  @Override
  public PinScan scan() {
    return call("scan", () -> delegate().scan());
  }

  @Override
  public List<PinScan> scan(int parts) {
    return call("scan", () -> delegate().scan(parts));
  }

  @Override
  public List<Pin> page(@Nullable Cid after, int max) {
    return call("page", () -> delegate().page(after, max));
  }

  @Override
  public PinPage unsettled(Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return call("unsettled", () -> delegate().unsettled(statuses, max, token));
  }

  @Override
  public PinPage unsettled(
      String peer, Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return call("unsettled", () -> delegate().unsettled(peer, statuses, max, token));
  }

  @Override
  public PinPage placed(String peer, BitSet buckets, @Nullable Cid after, int max) {
    return call("placed", () -> delegate().placed(peer, buckets, after, max));
  }

  @Override
  public List<Long> digests(String peer) {
    return call("digests", () -> delegate().digests(peer));
  }

  @Override
  public List<Pin> work(String peer, PinIntent intent, Instant now, int max) {
    return call("work", () -> delegate().work(peer, intent, now, max));
  }

  @Override
  public List<Pin> work(
      String peer, PinIntent intent, Instant now, int max, Predicate<Pin> needed) {
    // For a local store, a subclass that overrides only the other method still sees every call.
    return idlePollInterval().isZero()
        ? work(peer, intent, now, max)
        : call("work", () -> delegate().work(peer, intent, now, max, needed));
  }

  @Override
  public boolean isIdle(String peer) {
    return call("work", () -> delegate().isIdle(peer));
  }

  @Override
  public List<PinRequest> due(Instant by, int max) {
    return call("due", () -> delegate().due(by, max));
  }

  @Override
  public List<PinEvent> events(Cid cid, int max) {
    return call("events", () -> delegate().events(cid, max));
  }

  @Override
  public int forget(Instant before, int max) {
    return call("forget", () -> delegate().forget(before, max));
  }

  @Override
  public Feed changes(long after, int max) {
    return call("changes", () -> delegate().changes(after, max));
  }

  @Override
  public RequestEvent.Page requestEvents(long after, int max) {
    return call("changes", () -> delegate().requestEvents(after, max));
  }

  // For the whole key space, a subclass that overrides only the methods above sees every call.

  @Override
  public List<Pin> page(KeyRange range, @Nullable Cid after, int max) {
    return range.level() == 0
        ? page(after, max)
        : call("page", () -> delegate().page(range, after, max));
  }

  @Override
  public PinPage placed(String peer, KeyRange range, @Nullable Cid after, int max) {
    return range.level() == 0
        ? placed(peer, PinDigests.allBuckets(), after, max)
        : call("placed", () -> delegate().placed(peer, range, after, max));
  }

  @Override
  public List<PinRequest> due(KeyRange range, Instant by, int max) {
    return range.level() == 0 ? due(by, max) : call("due", () -> delegate().due(range, by, max));
  }

  @Override
  public int forget(KeyRange range, Instant before, int max) {
    return range.level() == 0
        ? forget(before, max)
        : call("forget", () -> delegate().forget(range, before, max));
  }

  @Override
  public Feed changes(KeyRange range, long after, int max) {
    return range.level() == 0
        ? changes(after, max)
        : call("changes", () -> delegate().changes(range, after, max));
  }

  @Override
  public RequestEvent.Page requestEvents(KeyRange owners, long after, int max) {
    return owners.level() == 0
        ? requestEvents(after, max)
        : call("changes", () -> delegate().requestEvents(owners, after, max));
  }

  // These calls are cheap and a metrics scrape makes them, so they bypass call().

  @Override
  public long keyOf(Cid cid) {
    return delegate().keyOf(cid);
  }

  @Override
  public boolean continues(String earlier) {
    return delegate().continues(earlier);
  }

  @Override
  public String history() {
    return delegate().history();
  }

  @Override
  public Duration idlePollInterval() {
    return delegate().idlePollInterval();
  }

  @Override
  public boolean combinesAcknowledgements() {
    return delegate().combinesAcknowledgements();
  }

  @Override
  public long lastChange() {
    return delegate().lastChange();
  }

  @Override
  public long changeMark() {
    return delegate().changeMark();
  }

  @Override
  public Map<PinStatus, Long> requestCounts(int owner) {
    return delegate().requestCounts(owner);
  }

  @Override
  public Map<PlacementStatus, Long> placementCounts(@Nullable String peer) {
    return delegate().placementCounts(peer);
  }

  @Override
  public PeerBytes peerBytes(String peer) {
    return delegate().peerBytes(peer);
  }

  @Override
  public long pinCount() {
    return delegate().pinCount();
  }

  @Override
  public UsageCounters usage() {
    return delegate().usage();
  }

  @Override
  public Map<String, Map<String, Long>> figures() {
    return delegate().figures();
  }
}
