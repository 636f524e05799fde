package dev.pinfold.node.metrics;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A [PinStore] decorator that records latencies, outcomes and the last write failure.
/// Thread-safe if the underlying store is.
public final class MeteredPinStore implements PinStore {

  private final PinStore store;
  private final StoreMetrics metrics;
  private final SlowOperations slow;
  private volatile @Nullable Problem writeFailure;

  /// @param slowFrom the threshold for logging slow operations; zero disables the log
  public MeteredPinStore(PinStore store, StoreMetrics metrics, Duration slowFrom) {
    this.store = store;
    this.metrics = metrics;
    this.slow = new SlowOperations(slowFrom);
  }

  private void over(String operation, String outcome, long start) {
    long now = System.nanoTime();
    long nanos = now - start;
    metrics.operation(operation, outcome, nanos);
    slow.operation(operation, outcome, nanos, now);
  }

  /// Returns why the last write may not be durable, or null if it succeeded.
  public @Nullable Problem writeFailure() {
    return writeFailure;
  }

  private <T extends @Nullable Object> T timed(String operation, Supplier<T> call) {
    long start = System.nanoTime();
    String outcome = "defect";
    try {
      T result = call.get();
      outcome = "ok";
      return result;
    } catch (ProblemException e) {
      outcome = word(e.problem().kind());
      throw e;
    } finally {
      over(operation, outcome, start);
    }
  }

  private static String word(Problem.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  // ---- writing

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    if (batch.isEmpty()) {
      return store.apply(batch);
    }
    String operation = batch.size() == 1 ? StoreMetrics.word(batch.getFirst().command()) : "batch";
    long start = System.nanoTime();
    String outcome = "defect";
    try {
      List<Outcome> outcomes = store.apply(batch);
      outcome = note(batch, outcomes);
      return outcomes;
    } catch (ProblemException e) {
      outcome = word(e.problem().kind());
      throw e;
    } finally {
      over(operation, outcome, start);
    }
  }

  /// Records the outcome of each command.
  /// @return the worst outcome in the batch
  private String note(List<Submission> batch, List<Outcome> outcomes) {
    boolean refused = false;
    boolean unknown = false;
    for (int i = 0; i < outcomes.size(); i++) {
      Outcome outcome = outcomes.get(i);
      metrics.command(batch.get(i).command(), outcome);
      switch (outcome) {
        case Outcome.Done _, Outcome.Stale _ -> {}
        case Outcome.Refused _ -> refused = true;
        case Outcome.Unknown(Problem problem) -> {
          unknown = true;
          if (problem.kind() != Problem.Kind.CANCELLED) {
            writeFailure = problem;
          }
        }
      }
    }
    if (!unknown) {
      // Rejected commands write nothing, so only a completed one proves that writes work again.
      if (writeFailure != null && outcomes.stream().anyMatch(Outcome.Done.class::isInstance)) {
        writeFailure = null;
      }
      return refused ? "refused" : "ok";
    }
    return "unknown";
  }

  // ---- reading

  @Override
  public List<@Nullable Outcome> outcomesOf(List<Operation> operations) {
    return timed("outcomes", () -> store.outcomesOf(operations));
  }

  @Override
  public @Nullable Pin pin(Cid cid) {
    return timed("pin", () -> store.pin(cid));
  }

  @Override
  public List<@Nullable Pin> pins(List<Cid> cids) {
    return timed("pins", () -> store.pins(cids));
  }

  @Override
  public @Nullable Pin cachedPin(Cid cid) {
    return timed("pin", () -> store.cachedPin(cid));
  }

  @Override
  public @Nullable PinRequest cachedRequest(RequestId id) {
    return timed("request", () -> store.cachedRequest(id));
  }

  @Override
  public @Nullable PinRequest request(RequestId id) {
    return timed("request", () -> store.request(id));
  }

  @Override
  public RequestPage requests(RequestQuery query, int max, @Nullable String token) {
    return timed("requests", () -> store.requests(query, max, token));
  }

  @Override
  public String tokenBehind(RequestId id) {
    return store.tokenBehind(id);
  }

  @Override
  public Tally count(RequestQuery query, int max) {
    return timed("count", () -> store.count(query, max));
  }

  @Override
  public PinScan scan() {
    return timed("scan", store::scan);
  }

  @Override
  public List<PinScan> scan(int parts) {
    return timed("scan", () -> store.scan(parts));
  }

  @Override
  public List<Pin> page(@Nullable Cid after, int max) {
    return timed("page", () -> store.page(after, max));
  }

  @Override
  public PinPage unsettled(Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return timed("unsettled", () -> store.unsettled(statuses, max, token));
  }

  @Override
  public PinPage unsettled(
      String peer, Set<PlacementStatus> statuses, int max, @Nullable String token) {
    return timed("unsettled", () -> store.unsettled(peer, statuses, max, token));
  }

  @Override
  public List<Pin> work(String peer, PinIntent intent, Instant now, int max) {
    return timed("work", () -> store.work(peer, intent, now, max));
  }

  @Override
  public boolean isIdle(String peer) {
    return timed("work", () -> store.isIdle(peer));
  }

  @Override
  public List<PinRequest> due(Instant by, int max) {
    return timed("due", () -> store.due(by, max));
  }

  @Override
  public List<PinEvent> events(Cid cid, int max) {
    return timed("events", () -> store.events(cid, max));
  }

  @Override
  public int forget(Instant before, int max) {
    return timed("forget", () -> store.forget(before, max));
  }

  @Override
  public Feed changes(long after, int max) {
    return timed("changes", () -> store.changes(after, max));
  }

  // These calls are cheap and a scrape makes them, so they are not metered.

  @Override
  public long lastChange() {
    return store.lastChange();
  }

  @Override
  public Map<PinStatus, Long> requestCounts(int owner) {
    return store.requestCounts(owner);
  }

  @Override
  public Map<PlacementStatus, Long> placementCounts(@Nullable String peer) {
    return store.placementCounts(peer);
  }

  @Override
  public long pinCount() {
    return store.pinCount();
  }

  @Override
  public Map<String, Map<String, Long>> figures() {
    return store.figures();
  }

  @Override
  public void close() {
    store.close();
  }
}
