package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Acknowledgement.State;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Digests;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Export;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.OtherPinsRequest;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.ProtectedPins;
import dev.pinfold.agent.protocol.ScrubState;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.PinDigests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A server for one peer, in memory, as `PROTOCOL.md` describes it. It can be away.
final class MemoryCoordinator implements Coordinator {

  /// What the server knows of a CID.
  static final class Entry {
    WorkItem item;
    Status status;
    boolean leased;
    long size;
    boolean hashed;
    final List<String> texts = new ArrayList<>();
    @Nullable Acknowledgement last;
    final List<State> states = new ArrayList<>();

    Entry(WorkItem item) {
      this.item = item;
      this.status = queued(item);
    }
  }

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Map<String, Entry> entries = new TreeMap<>();
  private final List<Drift> drifts = new ArrayList<>();
  private @Nullable Heartbeat heartbeat;
  private boolean away;
  private boolean deaf;
  private boolean repeating;
  private int acknowledgeCalls;
  private @Nullable String poison;
  private @Nullable String collection;
  private volatile @Nullable String restore;
  private volatile Heartbeat.Neighbors neighbors = new Heartbeat.Neighbors("", List.of());
  private Map<String, Boolean> checks = Map.of();
  private boolean verify;

  /// The buckets of each request for placements.
  final List<BitSet> listedBuckets = new CopyOnWriteArrayList<>();

  volatile @Nullable ScrubState scrubState;

  volatile boolean hasDigests = true;
  volatile long digestStart = 17;

  /// The queue length that the digests report.
  volatile long queued;

  /// Also those that failed.
  final AtomicInteger heartbeatCalls = new AtomicInteger();

  /// Runs before a response with work is returned, and can delay it.
  volatile Runnable beforeWorkArrives = () -> {};

  /// The pins that a collection must keep. Each page has one of them.
  final List<Export.Root> protectedPins = new CopyOnWriteArrayList<>();

  volatile Runnable beforeProtectedPins = () -> {};

  final Set<String> denylist = ConcurrentHashMap.newKeySet();
  volatile @Nullable OtherPinsRequest otherPinsRequest;
  final Map<String, OtherPinsRequest.Result> otherPinsResults = new ConcurrentHashMap<>();

  private static Status queued(WorkItem item) {
    return item.action() == WorkItem.Action.PIN ? Status.QUEUED : Status.UNPIN_QUEUED;
  }

  /// Puts work into the queue; it takes the place of what is there for the CID.
  void want(WorkItem item) {
    locked(() -> put(item, false));
  }

  /// Changes what is wanted without handing it out: only a stale answer tells of it.
  void wantSilently(WorkItem item) {
    locked(() -> put(item, true));
  }

  private void put(WorkItem item, boolean leased) {
    Entry entry = entries.computeIfAbsent(item.cid(), _ -> new Entry(item));
    entry.item = item;
    entry.status = queued(item);
    entry.leased = leased;
  }

  /// Queues a CID that failed, at the same epoch.
  void retry(String cid) {
    locked(() -> {
      Entry entry = entries.get(cid);
      entry.status = queued(entry.item);
      entry.leased = false;
    });
  }

  void away(boolean now) {
    locked(() -> away = now);
  }

  /// Takes no acknowledgements, and does the rest.
  void deaf(boolean now) {
    locked(() -> deaf = now);
  }

  /// Hands out leased work again and again.
  void repeating(boolean now) {
    locked(() -> repeating = now);
  }

  /// Refuses each request that has this CID in it.
  void poison(String cid) {
    locked(() -> poison = cid);
  }

  /// Asks for a garbage collection with each heartbeat.
  void restored(String id) {
    restore = id;
  }

  void collect(@Nullable String id) {
    locked(() -> collection = id);
  }

  /// A placement that the server believes in, without having asked for it.
  void believe(String cid, Status status) {
    locked(() -> {
      Entry entry = new Entry(WorkItem.pin(cid, 1));
      entry.status = status;
      entry.leased = true;
      entries.put(cid, entry);
    });
  }

  @Nullable Status status(String cid) {
    return got(() -> {
      Entry entry = entries.get(cid);
      return entry == null ? null : entry.status;
    });
  }

  @Nullable Acknowledgement last(String cid) {
    return got(() -> entries.get(cid).last);
  }

  List<State> states(String cid) {
    return got(() -> List.copyOf(entries.get(cid).states));
  }

  /// Returns the progress and error texts of all acknowledgements.
  List<String> texts(String cid) {
    return got(() -> List.copyOf(entries.get(cid).texts));
  }

  long size(String cid) {
    return got(() -> entries.get(cid).size);
  }

  /// Names a daemon to connect to.
  void neighbor(String id, String address) {
    neighbors = new Heartbeat.Neighbors(id, List.of(new Heartbeat.Neighbor(id, List.of(address))));
  }

  /// Requests checks in the response to the next heartbeat.
  void check(Map<String, Boolean> cids, boolean all) {
    locked(() -> {
      checks = cids;
      verify = all;
    });
  }

  List<Drift> drifts() {
    return got(() -> List.copyOf(drifts));
  }

  @Nullable Heartbeat heartbeat() {
    return got(() -> heartbeat);
  }

  int acknowledgeCalls() {
    return got(() -> acknowledgeCalls);
  }

  boolean all(Status status) {
    return got(() -> entries.values().stream().allMatch(entry -> entry.status == status));
  }

  @Override
  public Heartbeat.Answer heartbeat(Heartbeat now) {
    heartbeatCalls.incrementAndGet();
    return call(() -> {
      if (heartbeat == null || !heartbeat.session().equals(now.session())) {
        entries.values().forEach(this::makeDue);
      }
      heartbeat = now;
      boolean current = now.swarm() == null || now.swarm().version().equals(neighbors.version());
      Heartbeat.Answer answer =
          new Heartbeat.Answer(
              INTERVAL,
              collection,
              restore,
              current ? null : neighbors,
              verify,
              checks,
              Set.of(),
              List.of(),
              null,
              null,
              otherPinsRequest);
      checks = Map.of();
      verify = false;
      return answer;
    });
  }

  private void makeDue(Entry entry) {
    entry.leased = entry.status == Status.PINNED;
    switch (entry.status) {
      case PINNING -> entry.status = Status.QUEUED;
      case UNPINNING -> entry.status = Status.UNPIN_QUEUED;
      case QUEUED, UNPIN_QUEUED, PINNED, FAILED -> {}
    }
  }

  @Override
  public List<WorkItem> work(String peer, int max, Duration wait) {
    List<WorkItem> items = awaitDue(max, wait);
    if (!items.isEmpty()) {
      beforeWorkArrives.run();
    }
    return items;
  }

  private List<WorkItem> awaitDue(int max, Duration wait) {
    lock.lock();
    try {
      requireHere();
      long nanos = wait.toNanos();
      List<WorkItem> due = due(max);
      while (due.isEmpty() && nanos > 0) {
        nanos = changed.awaitNanos(Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(50)));
        requireHere();
        due = due(max);
      }
      return due;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, "server_call_cancelled", "The call was cancelled."));
    } finally {
      lock.unlock();
    }
  }

  private List<WorkItem> due(int max) {
    List<WorkItem> due = new ArrayList<>();
    for (Entry entry : entries.values()) {
      boolean open =
          switch (entry.status) {
            case QUEUED, UNPIN_QUEUED -> !entry.leased || repeating;
            case PINNING, UNPINNING -> repeating;
            case PINNED, FAILED -> false;
          };
      if (open && due.size() < max) {
        entry.leased = true;
        due.add(entry.item);
      }
    }
    return due;
  }

  @Override
  public List<Acknowledgement.Answer> acknowledge(
      String peer, List<Acknowledgement> acknowledgements) {
    return call(() -> {
      if (acknowledgements.stream().anyMatch(each -> each.cid().equals(poison))) {
        throw new ProblemException(
            Problem.of(Problem.Kind.INVALID, "server_refused", "The server refuses it."));
      }
      if (deaf) {
        throw unavailable();
      }
      acknowledgeCalls++;
      return acknowledgements.stream().map(this::acknowledge).toList();
    });
  }

  private Acknowledgement.Answer acknowledge(Acknowledgement ack) {
    Entry entry = entries.get(ack.cid());
    if (entry == null) {
      return new Acknowledgement.Answer.Stale(ack.cid(), Acknowledgement.Now.NOTHING, ack.epoch());
    }
    if (entry.item.epoch() != ack.epoch()) {
      Acknowledgement.Now now =
          entry.item.action() == WorkItem.Action.PIN
              ? Acknowledgement.Now.NOTHING
              : Acknowledgement.Now.UNPIN;
      return new Acknowledgement.Answer.Stale(ack.cid(), now, entry.item.epoch());
    }
    if (entry.status == Status.PINNED && ack.state() == State.PINNING) {
      return new Acknowledgement.Answer.Accepted(ack.cid());
    }
    if (ack.sizeBytes() != null) {
      entry.size = ack.sizeBytes();
    }
    if (ack.error() != null) {
      entry.texts.add(ack.error());
    }
    entry.last = ack;
    entry.hashed |= ack.isPinned() && ack.hashed();
    entry.states.add(ack.state());
    switch (ack.state()) {
      case PINNING -> entry.status = Status.PINNING;
      case PINNED -> entry.status = Status.PINNED;
      case FAILED -> entry.status = Status.FAILED;
      case UNPINNING -> entry.status = Status.UNPINNING;
      case UNPINNED -> entries.remove(ack.cid());
    }
    return new Acknowledgement.Answer.Accepted(ack.cid());
  }

  @Override
  public Placement.Page placements(String peer, @Nullable String after, int max) {
    return call(() -> {
      List<Placement> page = new ArrayList<>();
      for (Map.Entry<String, Entry> each : entries.entrySet()) {
        if (after == null || each.getKey().compareTo(after) > 0) {
          if (page.size() == max) {
            return new Placement.Page(page, page.getLast().cid());
          }
          Entry entry = each.getValue();
          Long measure =
              entry.status == Status.PINNED && entry.size == 0 ? (Long) entry.item.epoch() : null;
          page.add(
              new Placement(
                  each.getKey(),
                  entry.status,
                  entry.item.recursive(),
                  measure,
                  entry.item.check(),
                  entry.status == Status.PINNED && entry.item.recursive() && !entry.hashed,
                  null));
        }
      }
      return new Placement.Page(page, null);
    });
  }

  @Override
  public Placement.Page placements(String peer, BitSet buckets, @Nullable String after, int max) {
    listedBuckets.add((BitSet) buckets.clone());
    return placements(peer, after, max);
  }

  @Override
  public @Nullable Digests digests(String peer) {
    Digests digests =
        call(() -> {
          long[] sums = new long[PinDigests.BUCKETS];
          Arrays.fill(sums, digestStart);
          entries.forEach((cid, entry) -> {
            if (entry.status == Status.PINNED) {
              sums[PinDigests.bucket(cid)] += PinDigests.term(cid, entry.item.recursive());
            }
          });
          return new Digests(Arrays.stream(sums).boxed().toList(), queued);
        });
    return hasDigests ? digests : null;
  }

  @Override
  public List<Drift.Answer> drift(String peer, List<Drift> drift) {
    return call(() -> drift.stream().map(this::settle).toList());
  }

  @Override
  public ProtectedPins protectedPins(String peer, @Nullable String after) {
    beforeProtectedPins.run();
    int index = after == null ? 0 : Integer.parseInt(after);
    return call(() ->
        index < protectedPins.size()
            ? new ProtectedPins(List.of(protectedPins.get(index)), String.valueOf(index + 1))
            : new ProtectedPins(List.of(), null));
  }

  @Override
  public List<String> denied(String peer, List<String> cids, boolean blocks) {
    return call(() -> cids.stream().filter(denylist::contains).toList());
  }

  @Override
  public void otherPins(String peer, OtherPinsRequest.Result result) {
    otherPinsResults.put(result.id(), result);
  }

  @Override
  public @Nullable ScrubState scrub(String peer, @Nullable ScrubState report) {
    return scrubState;
  }

  private Drift.Answer settle(Drift drift) {
    drifts.add(drift);
    Entry entry = entries.get(drift.cid());
    if (entry != null) {
      entry.hashed |= drift.hashed();
    }
    if (!drift.held() && entry != null && entry.status == Status.PINNED) {
      entry.item = WorkItem.pin(drift.cid(), entry.item.epoch() + 1);
      entry.status = Status.QUEUED;
      entry.leased = false;
      return new Drift.Answer(drift.cid(), Drift.Action.QUEUED);
    }
    if (drift.held()
        && entry != null
        && (entry.status == Status.FAILED || entry.status == Status.QUEUED)) {
      entry.status = Status.PINNED;
      return new Drift.Answer(drift.cid(), Drift.Action.SETTLED);
    }
    return new Drift.Answer(drift.cid(), Drift.Action.IGNORED);
  }

  private void requireHere() {
    if (away) {
      throw unavailable();
    }
  }

  private static ProblemException unavailable() {
    return new ProblemException(
        Problem.of(Problem.Kind.UNAVAILABLE, "server_unreachable", "The server is away."));
  }

  private interface Call<T> {
    T run();
  }

  private <T> T call(Call<T> call) {
    return got(() -> {
      requireHere();
      return call.run();
    });
  }

  private void locked(Runnable change) {
    got(() -> {
      change.run();
      return true;
    });
  }

  private <T> T got(Call<T> call) {
    lock.lock();
    try {
      T value = call.run();
      changed.signalAll();
      return value;
    } finally {
      lock.unlock();
    }
  }
}
