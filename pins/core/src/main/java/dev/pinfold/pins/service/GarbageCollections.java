package dev.pinfold.pins.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.space.CollectionGate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks the garbage collections requested from IPFS peers until their agents report a result.
///
/// Each request is stored as a registry record, because the agent and the client may use different
/// servers. Records expire automatically, even if the agent, client or server fails.
///
/// Thread-safe.
public final class GarbageCollections {

  /// The timeout of a collection, the same as in IPFS Cluster.
  public static final Duration LONGEST = Duration.ofHours(24);

  /// How long a result stays available to waiting clients.
  private static final Duration OUTCOME_KEPT = Duration.ofMinutes(10);

  /// The interval at which records written by other servers are polled.
  private static final Duration LOOK_EVERY = Duration.ofSeconds(5);

  /// The starts of the ids. They are part of the agent protocol.
  private static final String REQUESTED = "gc-";

  private static final String PURGE = "purge-";

  private static final String ASKED = "gc ";
  private static final String FREED = "gc-freed ";

  /// The stored form of a request. `removed` and `error` are null until there is a result.
  private record Stored(Instant at, @Nullable Long removed, @Nullable String error) {}

  private record Freed(List<String> cids, Map<String, String> containing) {}

  private static final RecordTable<Stored> REQUESTS =
      RecordTable.of(RecordKind.SERVER, Stored.class);
  private static final RecordTable<Freed> FREED_BLOCKS =
      RecordTable.of(RecordKind.SERVER, Freed.class);

  /// The result of a collection.
  ///
  /// @param removed the number of blocks removed
  /// @param freed the CIDs of some of those blocks
  /// @param containing the pins that have kept a denied block in a purge, each with one such block
  /// @param error the reason for a failure; empty on success
  public record Outcome(
      long removed, List<String> freed, Map<String, String> containing, String error) {
    public Outcome {
      freed = List.copyOf(freed);
      containing = Map.copyOf(containing);
    }

    public Outcome(long removed, List<String> freed, String error) {
      this(removed, freed, Map.of(), error);
    }

    /// Creates a failure that the server detected itself.
    public static Outcome failed(String error) {
      return new Outcome(0, List.of(), error);
    }
  }

  /// An agent's report on its most recent collection.
  ///
  /// @param outcome null while the collection is running
  public record Told(String id, @Nullable Outcome outcome) {}

  /// @param at the time of the request, or of the result once there is one
  private record Asked(String peer, String id, Instant at, @Nullable Outcome outcome) {

    private String key() {
      return peer + " " + id;
    }

    private boolean isOver(Instant now) {
      return at.plus(outcome == null ? LONGEST : OUTCOME_KEPT).isBefore(now);
    }
  }

  private final Registry registry;
  private final CollectionGate gate;
  private final Clock clock;
  private final Consumer<String> requestHeartbeat;

  /// The cached registry records, by peer and id. Written under the lock.
  private final ConcurrentSkipListMap<String, Asked> known = new ConcurrentSkipListMap<>();

  /// For each peer, the session whose ability to check this server has recorded.
  private final Map<String, String> sessions = new ConcurrentHashMap<>();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private volatile Instant looked = Instant.MIN;

  @GuardedBy("lock")
  private long ends;

  /// Creates a tracker whose requests wait for the agents' next regular heartbeats.
  public GarbageCollections(Registry registry, Clock clock) {
    this(registry, clock, _ -> {});
  }

  /// @param requestHeartbeat asks a peer's agent to send a heartbeat immediately
  GarbageCollections(Registry registry, Clock clock, Consumer<String> requestHeartbeat) {
    this.requestHeartbeat = requestHeartbeat;
    this.registry = registry;
    this.gate = new CollectionGate(registry);
    this.clock = clock;
  }

  // ---- clients

  /// Requests a garbage collection from a peer, unless one is already pending.
  ///
  /// @return the collection's id, for [#outcome]
  /// @throws ProblemException `gc_refused` if collection is paused, or the agent lacks the check
  public String ask(String peer) {
    refuse(gate.refusal(peer));
    look();
    lock.lock();
    try {
      return pending(peer)
          .map(Asked::id)
          .filter(id -> id.startsWith(REQUESTED))
          .findFirst()
          .orElseGet(() -> add(peer, REQUESTED));
    } finally {
      lock.unlock();
    }
  }

  /// Requests a collection that runs only if the peer has denied blocks, and fails if any remain. A
  /// pending one may have checked the blocks already, so this is always a new request.
  ///
  /// @return the collection's id, for [#outcome]
  /// @throws ProblemException `gc_refused` if collection is paused, or the agent lacks the check
  public String askPurge(String peer) {
    refuse(gate.refusal(peer));
    lock.lock();
    try {
      return add(peer, PURGE);
    } finally {
      lock.unlock();
    }
  }

  private String add(String peer, String prefix) {
    Instant now = clock.instant();
    String id = prefix + now.toEpochMilli();
    while (known.containsKey(peer + " " + id)) {
      id += "-again";
    }
    keep(new Asked(peer, id, now, null));
    requestHeartbeat.accept(peer);
    return id;
  }

  /// Checks that a daemon without an agent may collect.
  ///
  /// @throws ProblemException `gc_refused` if collection is paused
  public void requireResumed() {
    refuse(gate.pausedSince() == null ? null : CollectionGate.PAUSED);
  }

  private static void refuse(@Nullable String reason) {
    if (reason != null) {
      throw new ProblemException(Problem.of(Problem.Kind.CONFLICT, ErrorCodes.GC_REFUSED, reason));
    }
  }

  /// Returns the result of a collection, or null if it has not finished.
  public @Nullable Outcome outcome(String peer, String id) {
    look();
    Asked asked = known.get(peer + " " + id);
    if (asked == null) {
      return Outcome.failed("garbage collection timed out after " + LONGEST.toHours() + " hours");
    }
    Outcome outcome = asked.outcome();
    if (outcome == null) {
      return null;
    }
    Freed freed = FREED_BLOCKS.getOrDefault(registry, FREED + asked.key());
    return new Outcome(outcome.removed(), freed.cids(), freed.containing(), outcome.error());
  }

  /// Returns whether a collection is pending on one of the selected peers.
  public boolean isPending(Predicate<String> peers) {
    look();
    return known.values().stream()
        .anyMatch(asked -> asked.outcome() == null && peers.test(asked.peer()));
  }

  /// Returns the number of collections that have finished at this server, for [#await].
  public long ends() {
    lock.lock();
    try {
      return ends;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until [#ends()] exceeds `seen`, or until the timeout.
  public void await(long seen, Duration longest) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = longest.toNanos();
      while (ends == seen && left > 0) {
        left = ended.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  // ---- agents

  /// Records whether an agent checks its daemon before it deletes blocks. A peer whose agent does
  /// not is given no collection.
  public void register(String peer, String session, boolean checks) {
    String reported = session + " " + checks;
    // Another server may have recorded another agent of this peer since.
    if (!checks || !reported.equals(sessions.get(peer))) {
      gate.report(peer, checks);
      sessions.put(peer, reported);
    }
  }

  /// Records the report in an agent's heartbeat. A request that may not run any longer fails.
  ///
  /// @return the id of the collection that the peer should run, or null
  public @Nullable String heartbeat(String peer, @Nullable Told told) {
    look();
    Asked reported = told == null ? null : find(peer, told);
    Outcome outcome = told == null ? null : told.outcome();
    if (reported != null && reported.outcome() == null && outcome != null) {
      end(reported, outcome);
    }
    boolean running = reported != null && reported.outcome() == null && outcome == null;
    Asked open = running ? reported : pending(peer).findFirst().orElse(null);
    String refusal = open == null ? null : gate.refusal(peer);
    if (open != null && refusal != null) {
      end(open, Outcome.failed(refusal));
      return null;
    }
    return open == null ? null : open.id();
  }

  /// A response without the id cancels a running collection, so the cache is not enough for one.
  private @Nullable Asked find(String peer, Told told) {
    String key = peer + " " + told.id();
    Asked asked = known.get(key);
    if (asked != null || told.outcome() != null) {
      return asked;
    }
    Stored record = REQUESTS.get(registry, ASKED + key);
    return record == null ? null : decode(key, record);
  }

  private void end(Asked asked, Outcome outcome) {
    lock.lock();
    try {
      if (!outcome.freed().isEmpty() || !outcome.containing().isEmpty()) {
        FREED_BLOCKS.put(
            registry, FREED + asked.key(), new Freed(outcome.freed(), outcome.containing()));
      }
      keep(new Asked(asked.peer(), asked.id(), clock.instant(), outcome));
      ends++;
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  // ---- records

  private Stream<Asked> pending(String peer) {
    // Peer ids contain no spaces or control characters, so this range covers exactly one peer.
    return known.subMap(peer + " ", peer + "!").values().stream()
        .filter(asked -> asked.outcome() == null);
  }

  private void keep(Asked asked) {
    Outcome outcome = asked.outcome();
    REQUESTS.put(
        registry,
        ASKED + asked.key(),
        outcome == null
            ? new Stored(asked.at(), null, null)
            : new Stored(asked.at(), outcome.removed(), outcome.error()));
    known.put(asked.key(), asked);
  }

  /// Reloads the records and removes expired ones, if that is due and no other thread is doing it.
  private void look() {
    Instant now = clock.instant();
    if ((!now.isBefore(looked) && now.isBefore(looked.plus(LOOK_EVERY))) || !lock.tryLock()) {
      return;
    }
    try {
      looked = now;
      Set<String> found = new HashSet<>();
      List<String> over = new ArrayList<>();
      REQUESTS.forEach(
          registry,
          ASKED,
          (id, record) -> {
            Asked asked = decode(id.substring(ASKED.length()), record);
            if (asked.isOver(now)) {
              over.add(asked.key());
            } else {
              found.add(asked.key());
              known.put(asked.key(), asked);
            }
          });
      known.keySet().retainAll(found);
      for (String key : over) {
        FREED_BLOCKS.remove(registry, FREED + key);
        REQUESTS.remove(registry, ASKED + key);
      }
    } finally {
      lock.unlock();
    }
  }

  private static Asked decode(String key, Stored record) {
    int space = key.indexOf(' ');
    return new Asked(
        key.substring(0, space),
        key.substring(space + 1),
        record.at,
        record.error == null
            ? null
            : new Outcome(Objects.requireNonNullElse(record.removed, 0L), List.of(), record.error));
  }
}
