package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.UsageDay;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.usage.Usage;
import java.math.BigInteger;
import java.time.Duration;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The owners and their quotas, with the invariants `quota`, `rejection` and `ledger`. Sizes come
/// from the model's blocks, and ownership from the clients' record.
final class Accounts {
  /// A quota that only a wrong report can exceed.
  static final long AMPLE = 1_000_000;

  private static final String HEIR = "alice";

  /// More days than a wrong clock is ahead.
  private static final int LATER_DAYS = 4;

  private record Holding(String owner, Block root) {}

  /// @param storageClass empty for the owner's total
  private record Account(String owner, String storageClass) {}

  private final World world;

  /// The quota of each owner; 0 for none.
  private final Map<String, Long> quotas =
      new TreeMap<>(Map.of(HEIR, 0L, "bob", AMPLE, "carol", 0L));

  /// For all content that an owner has ever requested, the highest quota under which it may have
  /// been stored.
  private final Map<Holding, Long> allowances = new HashMap<>();

  /// The owners whose requests, taken together, have ever exceeded their quota.
  private final Set<String> overdrawn = new HashSet<>();

  private Map<String, Long> backup = Map.of();

  Accounts(World world) {
    this.world = world;
  }

  void createOwners() {
    quotas.keySet().forEach(this::create);
  }

  private void create(String owner) {
    world.servers.request(
        "POST",
        "/v1/owners",
        "{\"name\":\""
            + owner
            + "\",\"bytes_max\":"
            + quotas.get(owner)
            + ",\"allowed_classes\":[\"eu\",\"us\"]}");
  }

  /// Removes an owner with its requests, or hands them over, and then creates a new owner of that
  /// name.
  void removeOwner(String owner, boolean handOver) {
    List<Clients.Accepted> requests = world.clients.forget(owner);
    if (handOver) {
      world.contentBackups.strangers.requestsIndirectly(HEIR);
      requests.stream()
          .flatMap(request -> Stream.concat(Stream.of(request), request.replaced().stream()))
          .forEach(request -> world.classes.requesting(HEIR, request.root(), request.spec()));
    }
    world.servers.call(services ->
        handOver
            ? services.departures().handOver(owner, HEIR)
            : services.departures().remove(owner, true));
    for (int seconds = 0;
        world.servers.call(services -> services.owners().find(owner)) != null;
        seconds += 5) {
      if (seconds > 600) {
        throw new Violation("requests", "the removal of " + owner + " does not finish");
      }
      world.scheduler.sleep(5 * Scheduler.SECOND);
    }
    if (handOver) {
      Owner heir = world.servers.call(services -> services.owners().require(HEIR));
      requests.forEach(request -> world.clients.inherit(heir, request));
    }
    world.classes.ownerRemoved(owner);
    world.tiers.ownerRemoved(owner);
    create(owner);
  }

  void setQuota(String owner, long bytes) {
    world.servers.request("PATCH", "/v1/owners/" + owner, "{\"bytes_max\":" + bytes + "}");
    quotas.put(owner, bytes);
    update();
  }

  boolean hasQuota(String owner) {
    return quotas.get(owner) > 0;
  }

  private long limit(String owner) {
    return quotas.get(owner) == 0 ? Integer.MAX_VALUE : quotas.get(owner);
  }

  void requesting(String owner, Block root) {
    world.contentBackups.strangers.requesting(owner, root);
    allowances.putIfAbsent(new Holding(owner, root), 0L);
    update();
  }

  private void update() {
    allowances.replaceAll((holding, old) ->
        Math.max(
            limit(holding.owner),
            world.swarm.everPinned.containsKey(holding.root.cid()) ? old : 0));
    for (String owner : quotas.keySet()) {
      if (bytes(requested(owner)) > limit(owner)) {
        overdrawn.add(owner);
      }
    }
  }

  private Stream<Block> requested(String owner) {
    return allowances.keySet().stream()
        .filter(holding -> holding.owner.equals(owner))
        .map(Holding::root);
  }

  void backUp() {
    backup = Map.copyOf(quotas);
  }

  void restore() {
    quotas.putAll(backup);
    update();
  }

  /// Returns whether the true size of a root may have exceeded the remaining quota of one of its
  /// owners.
  boolean mayExceed(Block root) {
    return allowances.keySet().stream()
        .filter(holding -> holding.root.cid().equals(root.cid()))
        .map(Holding::owner)
        .anyMatch(owner ->
            overdrawn.contains(owner)
                || (!owner.equals(HEIR)
                    && requested(owner)
                        .anyMatch(other ->
                            !other.cid().equals(root.cid()) && world.lies.isAbout(other))));
  }

  /// Adds up sizes. A CID counts once, with its largest request.
  private static long bytes(Stream<Block> roots) {
    return bytes(roots, Block::dagBytes);
  }

  private static long bytes(Stream<Block> roots, Function<Block, Long> size) {
    return roots.collect(Collectors.toMap(Block::cid, size, Math::max)).values().stream()
        .mapToLong(Long::longValue)
        .sum();
  }

  private Stream<Clients.Accepted> requests(String owner) {
    return world.clients.requests().stream().filter(request -> request.owner().equals(owner));
  }

  private Stream<Clients.Accepted> withRetained(String owner) {
    return Stream.concat(
        requests(owner),
        requests(owner).flatMap(request -> world.safety.retained(request).stream()));
  }

  /// Returns the content of those requests that were `pinned` and have a copy.
  private Stream<Block> kept(Stream<Clients.Accepted> requests) {
    return requests
        .filter(world.clients::wasPinned)
        .map(Clients.Accepted::root)
        .filter(root -> !world.convergence.copies(root).isEmpty());
  }

  void checkQuotas() {
    for (String owner : overdrawn) {
      checkQuota(owner, requests(owner), 1);
      checkQuota(owner, withRetained(owner), 2);
    }
    for (Clients.Accepted request : world.clients.requests()) {
      Block root = request.root();
      if (world.clients.isOverQuota(request)
          && !world.clients.isDetached(request)
          && !mayExceed(root)
          && !world.lies.wasUncontested(root)) {
        throw new Violation(
            "rejection",
            root + " fits the quota of " + request.owner() + ". " + world.describe(root));
      }
    }
  }

  /// The root that was stored last must have fitted together with all the others.
  private void checkQuota(String owner, Stream<Clients.Accepted> requests, int factor) {
    List<Block> roots = kept(requests).filter(root -> !world.lies.isAbout(root)).toList();
    long allowed =
        factor
            * roots.stream()
                .mapToLong(root -> allowances.get(new Holding(owner, root)))
                .max()
                .orElse(0);
    if (bytes(roots.stream()) > allowed) {
      throw new Violation(
          "quota",
          "%s keeps %s, which is %d of %d bytes"
              .formatted(owner, roots, bytes(roots.stream()), allowed));
    }
  }

  /// Compares today's usage with the disks. The two limits are equal unless content has no copy, a
  /// host has lied about it, or its retention is optional.
  void checkLedger() {
    for (String owner : quotas.keySet()) {
      List<Block> certain =
          kept(withRetained(owner))
              .filter(root -> !world.lies.isAbout(root) || world.convergence.honestCopies(root) > 1)
              .filter(root -> !(world.lies.isAbout(root) && sharesRecursivePin(root)))
              .toList();
      List<Block> possible =
          requests(owner).flatMap(world.convergence::kept).map(Clients.Accepted::root).toList();
      checkBill(new Account(owner, ""), certain, possible);
      for (String name : StorageClasses.NAMES) {
        // A CID counts once per owner, in any one of the classes in which the owner keeps it.
        checkBill(
            new Account(owner, name),
            certain.stream().filter(root -> classes(owner, root).equals(Set.of(name))).toList(),
            possible.stream().filter(root -> classes(owner, root).contains(name)).toList());
      }
    }
  }

  /// One holder measures the block of a direct request that joins a recursive pin.
  private boolean sharesRecursivePin(Block root) {
    return root.direct()
        && allowances.keySet().stream().anyMatch(holding -> holding.root.equals(root.whole()));
  }

  private long largestBill(Block root) {
    return Math.max(root.dagBytes(), mayKeepFalseSize(root) ? world.lies.largestSize() : 0);
  }

  /// Returns whether no honest peer can correct a lie. While a CID is also requested recursively,
  /// peers report only the size of its whole DAG.
  private boolean mayKeepFalseSize(Block root) {
    return world.lies.isAbout(root)
        && (world.convergence.honestCopies(root) == 0 || !world.convergence.hasCopyOfPin(root));
  }

  private Set<String> classes(String owner, Block root) {
    return requests(owner)
        .flatMap(world.convergence::kept)
        .filter(request -> request.root().cid().equals(root.cid()))
        .map(world.classes::of)
        .collect(Collectors.toSet());
  }

  private void checkBill(Account account, List<Block> certain, List<Block> possible) {
    long billed = day(account, today()).end().bytes();
    long least = bytes(certain.stream());
    long most = bytes(possible.stream(), this::largestBill);
    if (billed < least || billed > most) {
      throw new Violation(
          "ledger",
          "%s is billed for %d bytes, but has at least %s (%d) and at most %s (%d)"
              .formatted(account, billed, certain, least, possible, most));
    }
  }

  /// Closes the next days, each of which must bill the usage that [#checkLedger] has accepted.
  void checkLaterDays() {
    LocalDate today = today();
    Map<Account, Long> kept = new LinkedHashMap<>();
    for (String owner : quotas.keySet()) {
      Stream.concat(Stream.of(""), StorageClasses.NAMES.stream())
          .map(name -> new Account(owner, name))
          .forEach(account -> kept.put(account, day(account, today).end().bytes()));
    }
    world.servers.setClock(Duration.ofDays(LATER_DAYS + 2).toNanos());
    world.servers.closeDays();
    kept.forEach((account, bytes) -> {
      for (int i = 1; i <= LATER_DAYS; i++) {
        UsageDay day = day(account, today.plusDays(i));
        if (!day.byteSeconds().equals(BigInteger.valueOf(bytes * Duration.ofDays(1).toSeconds()))) {
          throw new Violation(
              "ledger", account + " keeps " + bytes + " bytes, but is billed " + day);
        }
      }
    });
  }

  private LocalDate today() {
    return LocalDate.now(world.scheduler.clock());
  }

  private UsageLedger ledger() {
    return world.servers.running.getFirst().ledger();
  }

  private UsageDay day(Account account, LocalDate day) {
    UsageLedger.Breakdown all =
        world.servers.call(services ->
            ledger()
                .breakdown(
                    services.owners().require(account.owner).number(),
                    day,
                    day,
                    ledger().progress()));
    List<UsageDay> days =
        account.storageClass.isEmpty()
            ? all.total()
            : all.classes().getOrDefault(account.storageClass, List.of());
    return days.isEmpty() ? new UsageDay(day, Usage.ZERO, 0, BigInteger.ZERO) : days.getFirst();
  }
}
