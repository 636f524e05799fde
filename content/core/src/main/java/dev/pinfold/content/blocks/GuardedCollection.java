package dev.pinfold.content.blocks;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One garbage collection of a daemon, which spares wanted content that has no pin.
///
/// Kubo cannot pin an incomplete DAG. The local blocks of such content are therefore listed in
/// [guards][GuardNode], which stay pinned until [#close]. The next collection removes the guards
/// that a crash has left.
///
/// Kubo collects nothing while a pin is *broken*: it lacks a block with links, so any other block
/// may belong to it. A purge replaces such a pin by guards on all allowed blocks, and by a
/// *marker*. They stay, and the marker stops other collections while the root is wanted and broken.
///
/// If a method fails, the caller must not [collect][#collect]. Not thread-safe.
public final class GuardedCollection implements AutoCloseable {
  /// The label of the guards of a collection.
  private static final String LABEL = "gc";

  /// A guard with this many links has about 330 kB.
  private static final int LINKS_MAX = 8_192;

  private static final int WITNESSES_MAX = 16;

  /// A root that is named again after this many others is read again.
  private static final int REMEMBERED_MAX = 100_000;

  record Root(String cid, boolean recursive) {}

  private final KuboClient daemon;
  private final Consumer<BlockChecker.Damage> onCorrupt;
  private final Set<Root> protectedRoots = new HashSet<>();

  /// The blocks that no guard lists yet.
  private final Set<Cid> unguarded = new LinkedHashSet<>();

  private final Set<String> guards = new LinkedHashSet<>();

  /// Pins whose loss shows that the daemon has lost or replaced its pin database since the check.
  private final Map<String, Boolean> witnesses = new LinkedHashMap<>();

  /// The broken pins that a purge has found, and those of them that it replaces.
  private Set<String> broken = Set.of();

  private final Set<String> replaced = new LinkedHashSet<>();

  /// Whether the guards take the place of a broken pin, and outlast this collection.
  private boolean lasting;

  private @Nullable DeniedBlocks purge;
  private @Nullable String obstacle;

  public GuardedCollection(KuboClient daemon) {
    this(daemon, _ -> {});
  }

  /// @param onCorrupt receives each block that was read and does not match its hash
  public GuardedCollection(KuboClient daemon, Consumer<BlockChecker.Damage> onCorrupt) {
    this.daemon = daemon;
    this.onCorrupt = onCorrupt;
  }

  /// Makes this the collection of a purge. If a damaged pin hides which blocks are wanted, it then
  /// removes only the denied ones instead of failing.
  public void purging(DeniedBlocks denied) {
    purge = denied;
    broken = daemon.brokenPins();
    for (String cid : broken) {
      String name = daemon.content().pinName(cid);
      if (name != null && name.startsWith(GuardNode.UPLOAD_PIN_NAME)) {
        replaceIfBroken(cid);
      }
    }
  }

  /// Lets a purge replace a pin if it is broken, and returns whether it will. The pin must not be a
  /// manual one.
  public boolean replaceIfBroken(String cid) {
    if (!broken.contains(cid)) {
      return false;
    }
    replaced.add(cid);
    keepAllFor(cid);
    return true;
  }

  private void keepAllFor(String cid) {
    obstacle = lacksLinks(cid);
    if (purge == null) {
      throw failure(obstacle);
    }
    lasting = true;
    pin(marker(cid));
  }

  private static String lacksLinks(String cid) {
    return cid + " lacks a block with links; repair or remove the pin";
  }

  private static String marker(String cid) {
    String hash = HexFormat.of().formatHex(Sha256.of(Cid.parse(cid).bytes()));
    return Objects.requireNonNull(GuardNode.inline(List.of(), LABEL + " " + hash));
  }

  /// Checks whether a root that lacks a block has had its pin replaced by an earlier purge.
  private void checkMarker(Root root, Cid lacking) {
    if (root.recursive() && lacking.codec() != Cid.RAW && daemon.holds(marker(root.cid()), true)) {
      keepAllFor(root.cid());
    }
  }

  /// Returns the roots without a pin whose blocks this collection has kept.
  Set<Root> protectedRoots() {
    return protectedRoots;
  }

  /// Returns why a purge has to keep all blocks that no rule names, or null.
  public @Nullable String obstacle() {
    return obstacle;
  }

  /// Records that the caller relies on a pin of the daemon.
  public void expectPin(String cid, boolean recursive) {
    if (witnesses.size() < WITNESSES_MAX) {
      witnesses.put(cid, recursive);
    }
  }

  /// Pins content that should be pinned. If it is incomplete, [protects][#protect] it instead.
  public void pinAgain(String cid, boolean recursive) throws InterruptedException {
    if (!daemon.provides(cid, recursive) && isComplete(cid, recursive)) {
      daemon.pinAdd(cid, recursive, _ -> {});
    }
    protect(cid, recursive);
  }

  private boolean isComplete(String cid, boolean recursive) {
    try {
      daemon.pinSize(cid, recursive);
      return true;
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        return false;
      }
      throw e;
    }
  }

  /// Protects a root and, if `recursive`, the local blocks that can be reached from it.
  ///
  /// @throws ProblemException if the daemon cannot read one of these blocks, which may be intact
  public void protect(String cid, boolean recursive) throws InterruptedException {
    Root root = new Root(cid, recursive);
    if (protectedRoots.contains(root)) {
      return;
    }
    if (isAbsent(cid)) {
      checkMarker(root, Cid.parse(cid));
      return;
    }
    // An existing pin is no witness, because that of an upload can be removed at any time.
    pinGuard(List.of());
    if (daemon.provides(cid, recursive)) {
      requireLinks(cid, recursive);
      return;
    }
    BlockChecker walk = new BlockChecker(daemon.blocks(), cid, recursive, _ -> true, new Keeper());
    for (List<BlockChecker.Damage> found = walk.next(); !found.isEmpty(); found = walk.next()) {
      for (BlockChecker.Damage damage : found) {
        checkMarker(root, damage.block());
        if (damage.isCorrupt()) {
          onCorrupt.accept(damage);
        } else if (mayBeIntact(damage)) {
          throw failure("cannot protect the blocks of " + cid + ": " + damage);
        }
      }
    }
    if (protectedRoots.size() < REMEMBERED_MAX) {
      protectedRoots.add(root);
    }
  }

  /// Checks that the daemon can follow the links of a pin that may be damaged. Kubo reads the empty
  /// file that a power failure leaves as a node without links, and collects the blocks below it.
  ///
  /// @throws ProblemException if the pin has such a file, except in a [purge][#purging]
  public void requireLinks(String cid, boolean recursive) throws InterruptedException {
    if (!recursive) {
      return;
    }
    BlockChecker walk = new BlockChecker(daemon.blocks(), cid, true, _ -> false, _ -> {});
    for (List<BlockChecker.Damage> found = walk.next(); !found.isEmpty(); found = walk.next()) {
      for (BlockChecker.Damage damage : found) {
        if (damage.kind() == BlockChecker.Damage.Kind.CORRUPT
            && daemon.blocks().read(damage.block()).length == 0) {
          obstacle =
              "cannot protect the blocks of %s: block %s is empty; repair or remove the pin"
                  .formatted(cid, damage.block());
          if (purge == null) {
            throw failure(obstacle);
          }
          return;
        }
      }
    }
  }

  private boolean isAbsent(String cid) {
    BlockChecker.Damage damage = BlockChecker.check(daemon.blocks(), Cid.parse(cid));
    if (damage != null && damage.isCorrupt()) {
      onCorrupt.accept(damage);
    }
    return damage != null && damage.kind() == BlockChecker.Damage.Kind.MISSING;
  }

  /// A block on the daemon's own denylist is not wanted.
  private static boolean mayBeIntact(BlockChecker.Damage damage) {
    return damage.kind() == BlockChecker.Damage.Kind.UNREADABLE
        && !damage.detail().contains("is blocked");
  }

  private final class Keeper implements BlockChecker.Progress {
    @Override
    public void read(long bytes) {}

    @Override
    public void intact(Cid block) {
      if (block.multihash().code() != Multihash.IDENTITY
          && unguarded.add(GuardNode.blockOnly(block))
          && unguarded.size() == LINKS_MAX) {
        pinGuards();
      }
    }
  }

  private void pinGuards() {
    if (unguarded.isEmpty()) {
      return;
    }
    List<Cid> blocks = List.copyOf(unguarded);
    unguarded.clear();
    byte[] node = GuardNode.encode(blocks, LABEL);
    Multihash hash = Multihash.of(Multihash.SHA2_256, Sha256.of(node));
    try {
      daemon.blocks().put(hash, node);
    } catch (ProblemException e) {
      if (!DaemonProblem.isDiskFull(e)) {
        throw e;
      }
      // A pin needs much less space than a block, and a full disk needs the collection most.
      blocks.forEach(block -> pinGuard(List.of(block)));
      return;
    }
    pinGuard(List.of(Cid.v1(Cid.DAG_PB, hash)));
  }

  /// A guard without links only shows whether the daemon has lost its pins since.
  private void pinGuard(List<Cid> links) {
    String guard = GuardNode.inline(links, LABEL);
    if (guard == null) {
      throw failure(
          "cannot protect block " + links.getFirst() + " on a full disk: its hash is too long");
    }
    pin(guard);
  }

  private void pin(String guard) {
    if (guards.add(guard) && !daemon.holds(guard, true)) {
      daemon.pinAdd(guard, true, _ -> {});
    }
  }

  /// Pins the remaining guards, and removes those of earlier collections. This can take long.
  public void prepare() {
    if (purge != null && obstacle != null) {
      Keeper keeper = new Keeper();
      purge.forEachAllowed(block -> {
        if (isPinnable(block)) {
          keeper.intact(block);
        }
      });
    }
    pinGuards();
    List<String> leftovers = new ArrayList<>();
    daemon.pinLs(
        PinKind.RECURSIVE,
        pin -> {
          String label = GuardNode.label(pin.cid());
          if (label != null && label.startsWith(LABEL) && !guards.contains(pin.cid())) {
            leftovers.add(pin.cid());
          }
        });
    leftovers.forEach(daemon::pinRm);
    replaced.forEach(daemon::pinRm);
  }

  /// With `HashOnRead`, a corrupt block fails the pin of its guard.
  private boolean isPinnable(Cid block) {
    BlockChecker.Damage damage = BlockChecker.check(daemon.blocks(), block);
    return damage == null
        || damage.kind() != BlockChecker.Damage.Kind.UNREADABLE
        || !damage.isCorrupt();
  }

  /// Removes the unpinned blocks, unless the daemon has lost pins since the check. Call [#prepare]
  /// first.
  public void collect(Consumer<String> removed) {
    if (!unguarded.isEmpty()) {
      throw new IllegalStateException("the collection is not prepared");
    }
    guards.forEach(guard -> requirePin(guard, true));
    witnesses.forEach(this::requirePin);
    try {
      daemon.repoGc(removed);
    } catch (ProblemException e) {
      // Kubo names at most the block.
      Set<String> pins =
          DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED) ? daemon.brokenPins() : Set.of();
      throw pins.isEmpty() ? e : failure(lacksLinks(pins.iterator().next()));
    }
  }

  private void requirePin(String cid, boolean recursive) {
    try {
      if (!daemon.holds(cid, recursive)) {
        throw failure("the daemon lost the pin of " + cid + " during the check");
      }
    } catch (ProblemException e) {
      // Kubo answers no query on a CID that its own denylist blocks.
      if (!DaemonProblem.isBlocked(e)) {
        throw e;
      }
    }
  }

  private static ProblemException failure(String message) {
    return new ProblemException(
        Problem.of(Problem.Kind.UNAVAILABLE, ErrorCodes.DAEMON_FAILED, message));
  }

  /// Removes the guards, unless they replace a broken pin.
  @Override
  public void close() {
    if (!lasting) {
      guards.forEach(daemon::pinRm);
    }
    guards.clear();
  }
}
