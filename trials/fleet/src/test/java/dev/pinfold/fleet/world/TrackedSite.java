package dev.pinfold.fleet.world;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.names.NamePath;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.Versions;
import dev.pinfold.pins.names.Versions.Version;
import dev.pinfold.pins.service.Withdrawal;
import dev.pinfold.pins.tracking.NameResolver;
import dev.pinfold.pins.tracking.NameScheduler;
import dev.pinfold.pins.tracking.TrackedNames;
import dev.pinfold.pins.tracking.TrackingLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An IPNS name that alice tracks, with the invariants `rollback` and `tracking`. The
/// requests of its versions join the clients' record, so all other invariants apply to them too.
final class TrackedSite implements NameResolver {
  private static final String OWNER = "alice";
  private static final NamePath PATH =
      NamePath.parseName("k51qzi5uqu5dj3ic5m6jf0wfnnzib261fx8h6559ja5r07ipn81e3sbiijui6f");
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final TrackingLimits LIMITS =
      new TrackingLimits(1, 10, INTERVAL, 2, Duration.ofMinutes(1));

  private final World world;
  private final List<Block> published = new ArrayList<>();
  private final Map<RequestId, Clients.Accepted> requests = new HashMap<>();
  private final Set<RequestId> released = new HashSet<>();
  private final Set<RequestId> dropped = new HashSet<>();

  /// The requests that were left behind when an earlier tracking stopped and kept its pins.
  private final Set<RequestId> ordinary = new HashSet<>();

  /// The last versions that were reported as complete, the newest first.
  private final List<Version> promised = new ArrayList<>();

  /// The versions that were promised when the tracking began to stop and keep its pins.
  private final List<Version> kept = new ArrayList<>();

  private Set<RequestId> ordinaryAtBackup = Set.of();
  private @Nullable TrackedNames names;
  private @Nullable String id;
  private @Nullable Block stale;
  private @Nullable Version pending;
  private boolean failing;

  TrackedSite(World world) {
    this.world = world;
  }

  /// Only the runs that track a name pay for the schedulers.
  void serversStarted() {
    if (names != null) {
      startSchedulers();
    }
  }

  private void startSchedulers() {
    for (Servers.Server server : world.servers.running.reversed()) {
      NameScheduler scheduler =
          new NameScheduler(
              server.services(),
              this,
              LIMITS,
              () -> world.settings.servers() > 1,
              server.process()::start,
              new Random(1));
      names = new TrackedNames(server.services(), scheduler, LIMITS);
      server
          .process()
          .start(
              () -> {
                while (server.process().isAlive()) {
                  world.scheduler.sleep(tick(scheduler).toNanos());
                }
              });
    }
  }

  /// Repeats a tick that fails during an outage of the store, as the server does.
  private static Duration tick(NameScheduler scheduler) {
    try {
      return scheduler.tick();
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.STORE_UNAVAILABLE)) {
        throw e;
      }
      return Duration.ofSeconds(5);
    }
  }

  private @Nullable TrackedName stored() {
    return id == null ? null : new NameRecords(world.servers.registry).find(id);
  }

  void track(int keep, int max) {
    world.contentBackups.strangers.requestsIndirectly(OWNER);
    if (names == null) {
      startSchedulers();
    }
    if (stored() == null) {
      // The promises of an earlier tracking ended with it, even if no commit has followed.
      promised.clear();
      stale = null;
      PinSpec spec = PinSpec.DEFAULT.toBuilder().replication(1, max).build();
      world.servers.call(
          services ->
              id =
                  names
                      .track(
                          services.owners().require(OWNER),
                          PATH,
                          new TrackedName.Settings(INTERVAL, keep, spec))
                      .id());
    }
  }

  void untrack(boolean unpin) {
    TrackedName name = stored();
    if (name != null) {
      ordinary.addAll(unpin ? Set.of() : requests.keySet());
      world.servers.call(_ -> names.untrack(name, unpin) == null);
    }
  }

  void publish(Block root) {
    world.clients.origin.add(root);
    published.add(root);
    endFaults();
  }

  /// Serves a record that is older than all others, once a newer one has been seen.
  void publishStale(Block root) {
    TrackedName name = stored();
    if (name != null && name.resolution().target() != null) {
      stale = root;
    }
  }

  void fail() {
    failing = true;
  }

  void endFaults() {
    stale = null;
    failing = false;
  }

  void dropPending() {
    TrackedName name = stored();
    Version version = name == null ? null : name.versions().pending();
    if (version != null && name.versions().creation() == null) {
      dropped.add(version.request());
      world.servers.call(
          services ->
              services
                  .pins()
                  .release(
                      services.owners().require(OWNER),
                      List.of(Withdrawal.of(version.cid(), version.request()))));
    }
  }

  /// A restored copy tracks no names until it replaces the original.
  void declareReplacement() {
    if (names != null) {
      world.servers.call(services -> services.work().restoreMark().declareReplacement());
    }
  }

  void backUp() {
    ordinaryAtBackup = Set.copyOf(ordinary);
  }

  void restore() {
    stale = null;
    released.clear();
    promised.clear();
    pending = null;
    ordinary.retainAll(ordinaryAtBackup);
  }

  @Override
  public IpnsRecord ipns(String name, Duration timeout) {
    world.scheduler.sleep(Scheduler.SECOND / 5);
    if (failing || published.isEmpty()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.NAME_UNRESOLVED, "no record"));
    }
    return stale == null
        ? new IpnsRecord("/ipfs/" + published.getLast().cid(), published.size(), Instant.EPOCH)
        : new IpnsRecord("/ipfs/" + stale.cid(), 0, Instant.EPOCH);
  }

  @Override
  public String dnsLink(String domain, Duration timeout) {
    throw new IllegalStateException("no record leads to a domain");
  }

  @Override
  public Cid content(String path, Duration timeout) {
    throw new IllegalStateException("no record has a path");
  }

  boolean isVersion(RequestId request) {
    return requests.containsKey(request);
  }

  boolean isReleased(RequestId request) {
    return released.contains(request);
  }

  void committed(Command command, Outcome outcome) {
    if (id == null || !(outcome instanceof Outcome.Done done) || done.repeated()) {
      return;
    }
    if (command instanceof Command.Release release && isVersion(release.id())) {
      released.add(release.id());
    } else if (command instanceof Command.Want want
        && Long.valueOf(0).equals(want.expectedVersion())
        && TrackedName.idOf(want.id()).equals(id)) {
      accept(want);
    }
    poll();
  }

  private void accept(Command.Want want) {
    Block root = Contents.of(want.cid());
    if (!published.contains(root)) {
      throw new Violation("rollback", root + " was requested because of a stale record");
    }
    Versions versions = stored().versions();
    List<Clients.Accepted> replaced = new ArrayList<>();
    RequestId oldId = versions.creation().replaced();
    Clients.Accepted old = requests.get(oldId);
    if (old != null && !dropped.contains(oldId)) {
      replaced.addAll(old.replaced());
      replaced.add(old);
    }
    Version displaced = versions.displaced();
    if (displaced != null && displaced.retained()) {
      replaced.add(requests.get(displaced.request()).replaced().getLast());
    }
    world.accounts.requesting(OWNER, root);
    world.classes.requesting(OWNER, root, PinSpec.DEFAULT);
    PinSpec spec = stored().settings().spec();
    Clients.Accepted request =
        new Clients.Accepted(OWNER, want.id(), root, spec, world.scheduler.now(), replaced);
    requests.put(want.id(), request);
    world.clients.add(request);
  }

  /// Reads the current version, as a client that misses no change would.
  private void poll() {
    TrackedName name = stored();
    if (name != null && name.removal() == TrackedName.Removal.KEEP_PINS) {
      kept.addAll(promised);
    } else {
      kept.clear();
    }
    if (name == null || name.removal() != TrackedName.Removal.NONE) {
      promised.clear();
      pending = null;
      if (name != null && name.removal() == TrackedName.Removal.KEEP_PINS) {
        ordinary.addAll(requests.keySet());
      }
      return;
    }
    // A version is never current if the name returns to an earlier one as it becomes complete.
    Version completed = pending == null ? null : name.versions().find(pending.cid());
    pending = name.versions().pending();
    promise(completed, name.settings().keep());
    promise(name.versions().current(), name.settings().keep());
  }

  private void promise(@Nullable Version next, int keep) {
    if (next != null && (promised.isEmpty() || !promised.getFirst().cid().equals(next.cid()))) {
      promised.removeIf(version -> version.cid().equals(next.cid()));
      promised.addFirst(next);
      promised.subList(Math.min(promised.size(), keep), promised.size()).clear();
    }
  }

  /// Returns the requests of the last complete versions, which are kept even after their removal.
  /// A tracking that stops retains such a version until it has a request again.
  List<Clients.Accepted> promisedVersions() {
    return Stream.concat(promised.stream(), stored() == null ? Stream.empty() : kept.stream())
        .map(version -> requests.get(version.request()))
        .toList();
  }

  /// Returns whether a root was one of the last complete versions before a time, and still is.
  boolean keeps(Block root, long before) {
    poll();
    return !world.takedowns.denies(root.cid())
        && promised.stream()
            .filter(version -> version.retained() || !dropped.contains(version.request()))
            .anyMatch(
                version ->
                    Contents.of(version.cid()).equals(root)
                        && requests.get(version.request()).since() < before);
  }

  void checkFinished() {
    TrackedName name = stored();
    List<Block> roots =
        world.clients.requests().stream()
            .filter(request -> isVersion(request.id()) && !ordinary.contains(request.id()))
            .map(Clients.Accepted::root)
            .toList();
    boolean follows =
        name == null
            || published.isEmpty()
            || world.takedowns.denies(published.getLast().cid())
            || roots.contains(published.getLast());
    if (!follows || roots.size() > (name == null ? 0 : name.settings().keep())) {
      throw new Violation(
          "tracking", "the name has requests for " + roots + " after " + published + ": " + name);
    }
  }
}
