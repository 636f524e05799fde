package dev.pinfold.content.blocks;

import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Checks all blocks of a daemon against a denylist, before and after the garbage collection of a
/// purge. Only a collection can delete them safely: `block rm` would also delete a block that is
/// pinned under another CID.
///
/// A rule names only the root of a DAG, and an interrupted collection can delete that root before
/// the other blocks. A marker pin therefore stays on the daemon until a collection has completed.
///
/// @param denied returns the denied ones among at most 1,000 raw CIDs
public record DeniedBlocks(KuboClient daemon, UnaryOperator<List<String>> denied) {
  private static final int BATCH = 1_000;
  private static final int NAMED_MAX = 5;
  private static final int SEARCHED_MAX = 100_000;
  private static final int RESULT_CHARS_MAX = 100_000;
  private static final String MARKER = Objects.requireNonNull(GuardNode.inline(List.of(), "purge"));

  /// Returns whether the daemon needs a collection. If so, call [#finish] after it has completed.
  public boolean begin() {
    if (daemon.holds(MARKER, true)) {
      return true;
    }
    boolean found = !find(1).isEmpty();
    if (found) {
      daemon.pinAdd(MARKER, true, _ -> {});
    }
    return found;
  }

  /// Ends the purge after a complete collection, and returns the denied blocks that remain.
  public List<String> finish() {
    daemon.pinRm(MARKER);
    return find(SEARCHED_MAX);
  }

  /// Returns the error of a purge that has left blocks.
  public static String describe(List<String> left) {
    return "denied blocks remain, because a pin or an MFS file contains them: "
        + String.join(", ", left.subList(0, Math.min(NAMED_MAX, left.size())));
  }

  /// Returns the pins that contain one of the blocks, each with the first such block. This reads
  /// the links of all pins, until the result would exceed the size of a heartbeat.
  ///
  /// @param collection the finished collection, which has also kept content without a pin
  public Map<String, String> pinsContaining(List<String> left, GuardedCollection collection)
      throws InterruptedException {
    Search search =
        new Search(
            left.stream().map(cid -> Cid.parse(cid).multihash()).collect(Collectors.toSet()));
    for (PinKind kind : List.of(PinKind.RECURSIVE, PinKind.DIRECT)) {
      // Kubo can block all pins while it lists them, so the list is read in parts that fit in
      // memory.
      AtomicLong count = new AtomicLong();
      daemon.pinLs(kind, _ -> count.incrementAndGet());
      long parts = Math.ceilDiv(count.get(), SEARCHED_MAX);
      for (int part = 0; part < parts && !search.isFull(); part++) {
        for (String cid : pins(kind, part, parts)) {
          search.visit(cid, kind == PinKind.RECURSIVE);
        }
      }
    }
    for (GuardedCollection.Root root : collection.protectedRoots()) {
      search.visit(root.cid(), root.recursive());
    }
    return search.found;
  }

  private List<String> pins(PinKind kind, int part, long parts) {
    List<String> pins = new ArrayList<>();
    daemon.pinLs(
        kind,
        pin -> {
          if (Math.floorMod(pin.cid().hashCode(), parts) == part
              && GuardNode.label(pin.cid()) == null) {
            pins.add(pin.cid());
          }
        });
    return pins;
  }

  private final class Search implements BlockChecker.Progress {
    private final Set<Multihash> wanted;
    private final Map<String, String> found = new TreeMap<>();
    private int chars;
    private String root = "";

    Search(Set<Multihash> wanted) {
      this.wanted = wanted;
    }

    boolean isFull() {
      return chars > RESULT_CHARS_MAX;
    }

    void visit(String cid, boolean recursive) throws InterruptedException {
      if (isFull()) {
        return;
      }
      root = cid;
      BlockChecker walk =
          new BlockChecker(
              daemon.blocks(), cid, recursive, leaf -> wanted.contains(leaf.multihash()), this);
      for (List<BlockChecker.Damage> damaged = walk.next();
          !damaged.isEmpty();
          damaged = walk.next()) {
        damaged.forEach(damage -> match(damage.block()));
      }
    }

    private void match(Cid block) {
      if (wanted.contains(block.multihash()) && found.putIfAbsent(root, block.toString()) == null) {
        chars += root.length() + block.toString().length();
      }
    }

    @Override
    public void read(long bytes) {}

    @Override
    public void intact(Cid block) {
      match(block);
    }
  }

  /// Returns the first denied blocks.
  private List<String> find(int max) {
    List<String> found = new ArrayList<>();
    forEachBatch(
        batch -> {
          if (found.size() < max) {
            found.addAll(denied.apply(batch));
          }
        });
    return found;
  }

  /// Lists the daemon's blocks that no rule names.
  void forEachAllowed(Consumer<Cid> action) {
    forEachBatch(
        batch -> {
          Set<String> named = new HashSet<>(denied.apply(batch));
          batch.stream().filter(cid -> !named.contains(cid)).map(Cid::parse).forEach(action);
        });
  }

  private void forEachBatch(Consumer<List<String>> action) {
    List<String> batch = new ArrayList<>();
    daemon
        .blocks()
        .list(
            cid -> {
              batch.add(cid);
              if (batch.size() == BATCH) {
                action.accept(List.copyOf(batch));
                batch.clear();
              }
            });
    if (!batch.isEmpty()) {
      action.accept(batch);
    }
  }
}
