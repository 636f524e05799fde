package dev.pinfold.http.cluster;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.DeniedBlocks;
import dev.pinfold.content.blocks.GuardedCollection;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.http.error.Failure;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.service.GarbageCollections;
import dev.pinfold.pins.service.GarbageCollections.Outcome;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.space.ProtectedPins;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs garbage collection on all IPFS daemons of the cluster in parallel, and reports each result
/// as it arrives.
/// Agents run it for their peers. The server's own daemon is called directly unless it belongs to
/// a peer, whose agent has to check the placements first.
/// Thread-safe.
public final class Collecting {

  private static final Duration LOOK_FIRST = Duration.ofMillis(50);
  private static final Duration LOOK_LAST = Duration.ofSeconds(2);
  private static final Duration PAUSE_POLL = Duration.ofMillis(500);
  private static final Duration SIGN_EVERY = Duration.ofSeconds(20);

  private final Peers peers;
  private final GarbageCollections collections;
  private final ProtectedPins protectedPins;
  private final ServerIdentity identity;
  private final @Nullable IpfsDaemon daemon;

  /// @param daemon the server's own daemon, or null
  public Collecting(Services services, ServerIdentity identity, @Nullable IpfsDaemon daemon) {
    this.peers = services.peers();
    this.collections = services.collections();
    this.protectedPins = new ProtectedPins(services.store(), services.health());
    this.identity = identity;
    this.daemon = daemon;
  }

  /// The result for one daemon.
  /// @param peer the ID of its peer, or of the server
  public record Freed(String peer, String name, Outcome outcome) {}

  /// Receives the results.
  public interface Listener {

    /// Called when a daemon has finished.
    void ended(Freed freed);

    /// Called periodically while waiting. An exception stops the wait.
    void waiting();
  }

  /// Collects garbage on the server's own daemon.
  /// @throws dev.pinfold.http.error.FailureException 501 if no daemon is configured
  /// @throws ProblemException if the collection fails
  public Freed here() {
    IpfsDaemon known = daemon;
    if (known == null) {
      throw Failure.of(
              501,
              ErrorCodes.NO_IPFS_DAEMON,
              "cannot collect garbage: no IPFS daemon is configured (set ipfs.add-api)")
          .raise();
    }
    return here(known);
  }

  private void requireAllowed(IpfsDaemon known) {
    collections.requireResumed();
    if (isPeer(known.id())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.GC_REFUSED,
              "only its agent can check this daemon's pins; run \"pinfold peer gc\" for its peer"));
    }
  }

  private Freed here(IpfsDaemon known) {
    return here(known, new GuardedCollection(known.kubo()));
  }

  private Freed here(IpfsDaemon known, GuardedCollection collection) {
    requireAllowed(known);
    List<String> freed = new ArrayList<>();
    // Another collection would remove the guards of this one.
    known.collectionLock().lock();
    try (collection) {
      protect(collection);
      collections.requireResumed();
      runUntilPaused(() -> collection.collect(freed::add));
    } catch (InterruptedException e) {
      throw interrupted(e);
    } finally {
      known.collectionLock().unlock();
    }
    return new Freed(identity.id(), identity.name(), new Outcome(freed.size(), freed, ""));
  }

  /// Kubo sends nothing while it marks blocks, so another thread has to wait for the call.
  private void runUntilPaused(Runnable call) throws InterruptedException {
    FutureTask<Void> result = new FutureTask<>(call, null);
    Thread thread = Thread.startVirtualThread(result);
    try {
      while (!thread.join(PAUSE_POLL)) {
        collections.requireResumed();
      }
      result.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } finally {
      // The guards must stay until the call has ended.
      thread.interrupt();
      thread.join();
    }
  }

  private void protect(GuardedCollection collection) throws InterruptedException {
    String after = null;
    do {
      ProtectedPins.Page page = protectedPins.page(null, after);
      for (Pin pin : page.pins()) {
        collection.protect(pin.cid().toString(), pin.mode() == PinMode.RECURSIVE);
      }
      after = page.next();
    } while (after != null);
    collection.prepare();
  }

  private static ProblemException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new ProblemException(
        Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The request was interrupted."),
        cause);
  }

  /// Collects garbage on all daemons and waits for them. Started collections continue if the caller
  /// is interrupted or the listener throws.
  /// @throws dev.pinfold.http.error.FailureException 501 if the server has neither peers nor a
  /// daemon
  public void everywhere(Listener listener) {
    List<Peer> all = peers.all();
    if (daemon == null && all.isEmpty()) {
      listener.ended(here());
      return;
    }
    collect(beginHere(this::here), all, collections::ask, listener);
  }

  /// Removes the denied pins that have no request, and collects garbage on the daemons that have
  /// denied blocks. The result of a daemon is a success only if it has none afterwards.
  public void purge(Predicate<Cid> deniedPin, Predicate<Cid> deniedBlock, Listener listener) {
    collect(
        beginHere(known -> purgeHere(known, deniedPin, deniedBlock)),
        peers.all(),
        collections::askPurge,
        listener);
    for (String id : peers.sessions().duplicated()) {
      listener.ended(
          failed(
              id,
              id,
              "a second agent uses this peer ID, and its daemon was not checked; stop it and erase its repository"));
    }
  }

  private Freed purgeHere(IpfsDaemon known, Predicate<Cid> deniedPin, Predicate<Cid> deniedBlock) {
    requireAllowed(known);
    List<String> pins = new ArrayList<>();
    for (PinKind kind : List.of(PinKind.RECURSIVE, PinKind.DIRECT)) {
      known
          .kubo()
          .pinLs(
              kind,
              pin -> {
                if (deniedPin.test(Cid.parse(pin.cid()))) {
                  pins.add(pin.cid());
                }
              });
    }
    pins.forEach(known.kubo()::pinRm);
    DeniedBlocks blocks =
        new DeniedBlocks(
            known.kubo(),
            cids -> cids.stream().filter(cid -> deniedBlock.test(Cid.parse(cid))).toList());
    if (!blocks.begin()) {
      return new Freed(identity.id(), identity.name(), new Outcome(0, List.of(), ""));
    }
    GuardedCollection collection = new GuardedCollection(known.kubo());
    Freed freed = here(known, collection);
    List<String> left = blocks.finish();
    if (left.isEmpty()) {
      return freed;
    }
    try {
      return new Freed(
          identity.id(),
          identity.name(),
          new Outcome(
              freed.outcome().removed(),
              List.of(),
              blocks.pinsContaining(left, collection),
              DeniedBlocks.describe(left)));
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// Collects garbage on one peer and waits for it.
  void on(Peer peer, Listener listener) {
    collect(null, List.of(peer), collections::ask, listener);
  }

  private void collect(
      @Nullable CompletableFuture<Freed> own,
      List<Peer> all,
      UnaryOperator<String> ask,
      Listener listener) {
    Map<Peer, String> asked = new HashMap<>();
    for (Peer peer : all) {
      if (!peers.isAlive(peer)) {
        listener.ended(failed(peer.id(), peer.name(), ClusterPeers.silent(peer)));
        continue;
      }
      try {
        asked.put(peer, ask.apply(peer.id()));
      } catch (ProblemException e) {
        if (!e.problem().code().equals(ErrorCodes.GC_REFUSED)) {
          throw e;
        }
        listener.ended(failed(peer.id(), peer.name(), e.problem().message()));
      }
    }
    try {
      await(own, asked, listener);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// Starts collecting on the server's own daemon. Returns null if it has no daemon, or if that
  /// belongs to a peer.
  private @Nullable CompletableFuture<Freed> beginHere(Function<IpfsDaemon, Freed> action) {
    IpfsDaemon known = daemon;
    if (known == null || isBesideAnAgent(known)) {
      return null;
    }
    return CompletableFuture.supplyAsync(
        () -> orFailed(() -> action.apply(known)), Thread::startVirtualThread);
  }

  private Freed orFailed(Supplier<Freed> action) {
    try {
      return action.get();
    } catch (ProblemException e) {
      return failed(identity.id(), identity.name(), reason(e.problem()));
    }
  }

  private boolean isBesideAnAgent(IpfsDaemon known) {
    try {
      return isPeer(known.id());
    } catch (ProblemException _) {
      // The collection itself will then fail and report the reason.
      return false;
    }
  }

  private boolean isPeer(String daemonId) {
    return peers.all().stream().anyMatch(peer -> peer.ipfsId().equals(daemonId));
  }

  private static String reason(Problem problem) {
    Object said = problem.details().get("said");
    return said == null ? problem.message() : problem.message() + " " + said;
  }

  private void await(
      @Nullable CompletableFuture<Freed> own, Map<Peer, String> asked, Listener listener)
      throws InterruptedException {
    CompletableFuture<Freed> running = own;
    Backoff backoff = new Backoff(LOOK_FIRST, LOOK_LAST);
    long signed = System.nanoTime();
    while (true) {
      long ends = collections.ends();
      if (running != null && running.isDone()) {
        listener.ended(running.join());
        running = null;
      }
      for (Map.Entry<Peer, String> each : List.copyOf(asked.entrySet())) {
        Outcome outcome = outcome(each.getKey(), each.getValue());
        if (outcome != null) {
          asked.remove(each.getKey());
          listener.ended(new Freed(each.getKey().id(), each.getKey().name(), outcome));
        }
      }
      if (running == null && asked.isEmpty()) {
        return;
      }
      if (System.nanoTime() - signed > SIGN_EVERY.toNanos()) {
        signed = System.nanoTime();
        listener.waiting();
      }
      collections.await(ends, backoff.next());
    }
  }

  /// Returns a peer's result, or null while it is still collecting. An unresponsive peer fails.
  private @Nullable Outcome outcome(Peer peer, String id) {
    Outcome outcome = collections.outcome(peer.id(), id);
    if (outcome != null) {
      return outcome;
    }
    Peer now = peers.find(peer.id());
    if (now == null) {
      return Outcome.failed("the peer was removed");
    }
    return peers.isAlive(now) ? null : Outcome.failed(ClusterPeers.silent(now));
  }

  private static Freed failed(String peer, String name, String error) {
    return new Freed(peer, name, Outcome.failed(error));
  }
}
