package dev.pinfold.content.blocks;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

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
  private static final String MARKER = Objects.requireNonNull(GuardNode.inline(List.of(), "purge"));

  /// Returns whether the daemon needs a collection. If so, call [#finish] after it has completed.
  public boolean begin() {
    if (daemon.holds(MARKER, true)) {
      return true;
    }
    boolean found = !find().isEmpty();
    if (found) {
      daemon.pinAdd(MARKER, true, _ -> {});
    }
    return found;
  }

  /// Ends the purge after a complete collection.
  ///
  /// @throws ProblemException if the daemon still has a denied block
  public void finish() {
    daemon.pinRm(MARKER);
    List<String> left = find();
    if (!left.isEmpty()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.DENIED_BLOCKS_REMAIN,
              "denied blocks remain, because a pin or an MFS file contains them: "
                  + String.join(", ", left)));
    }
  }

  /// Returns the first denied blocks.
  private List<String> find() {
    List<String> found = new ArrayList<>();
    forEachBatch(
        batch -> {
          if (found.size() < NAMED_MAX) {
            found.addAll(denied.apply(batch));
          }
        });
    return found.stream().limit(NAMED_MAX).toList();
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
