package dev.pinfold.agent;

import dev.pinfold.agent.verify.DamageLedger;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.blocks.BlockReplacer;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Predicate;

/// Hashes the blocks of a work item's replica and replaces the damaged ones, without a rate limit.
/// Kubo itself pins whatever bytes it finds on its disk. Thread-safe.
final class ReplicaRepairer {

  private static final Logger LOG = System.getLogger(ReplicaRepairer.class.getName());

  private final KuboClient daemon;
  private final KuboBlocks blocks;
  private final BlockReplacer replacer;
  private final DamageLedger ledger;

  ReplicaRepairer(KuboClient daemon, DamageLedger ledger) {
    this.daemon = daemon;
    this.blocks = daemon.blocks();
    this.replacer = new BlockReplacer(blocks);
    this.ledger = ledger;
  }

  /// Returns whether the daemon's pin is insufficient proof of the run's content.
  private boolean isNeeded(Run run) {
    return hashesAll(run) || ledger.suspectsAnyBlock();
  }

  private boolean hashesAll(Run run) {
    return run.task.check || ledger.has(run.item.cid());
  }

  /// Returns whether a pinned replica needs no repair. It fetches nothing, so local content does
  /// not wait for a transfer slot.
  boolean isIntact(Run run) {
    if (!isNeeded(run)) {
      return true;
    }
    try {
      return !ledger.has(run.item.cid()) && checker(run).next().isEmpty();
    } catch (InterruptedException e) {
      throw cancelled(e);
    }
  }

  /// Replaces the corrupt blocks that would make `pin/add` fail or follow a wrong link.
  ///
  /// @throws ProblemException `replica_damaged`
  void beforePin(Run run) {
    if (isNeeded(run)) {
      repair(run, damage -> damage.kind() != Damage.Kind.MISSING);
    }
  }

  /// Ensures that a pinned replica is intact.
  ///
  /// @throws ProblemException `replica_damaged`
  void afterPin(Run run) {
    if (isNeeded(run)) {
      // A garbage collection that has read a corrupt node removes the blocks below it, even after
      // the node is repaired. Their check therefore counts only after that collection has ended.
      do {
        if (ledger.has(run.item.cid())) {
          daemon.awaitCollection();
        }
      } while (repair(run, _ -> true));
      if (ledger.markIntact(run.item.cid())) {
        LOG.log(Level.INFO, "repaired a damaged replica: cid=" + run.item.cid());
      }
    }
  }

  private BlockChecker checker(Run run) {
    boolean all = hashesAll(run);
    long[] read = {0};
    return new BlockChecker(
        blocks,
        run.item.cid(),
        run.item.recursive(),
        leaf -> all || ledger.suspects(leaf),
        _ -> run.progress(++read[0]));
  }

  /// Returns whether it has replaced a corrupt block that may have links.
  private boolean repair(Run run, Predicate<Damage> selected) {
    String cid = run.item.cid();
    boolean relinked = false;
    BlockChecker checker = checker(run);
    try {
      for (List<Damage> found = checker.next(); !found.isEmpty(); found = checker.next()) {
        run.touch();
        List<Damage> batch = found.stream().filter(selected).toList();
        // The other peers are asked for the whole batch at once.
        ledger.add(cid, batch);
        for (Damage damage : batch) {
          replace(run, checker, damage);
          relinked |= damage.kind() == Damage.Kind.CORRUPT && damage.block().codec() != Cid.RAW;
        }
      }
      return relinked;
    } catch (InterruptedException e) {
      throw cancelled(e);
    }
  }

  private static ProblemException cancelled(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new ProblemException(
        Problem.of(
            Problem.Kind.CANCELLED,
            ErrorCodes.DAEMON_CALL_CANCELLED,
            "The IPFS call was cancelled."),
        cause);
  }

  private void replace(Run run, BlockChecker checker, Damage damage) throws InterruptedException {
    String failure = replacer.replace(damage, run::touch);
    // Even after a failure, another run may have replaced the block.
    Damage left = checker.visit(damage.block());
    if (left != null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE, ErrorCodes.REPLICA_DAMAGED, "The replica is damaged.")
              .with("said", left + (failure == null ? "" : "; " + failure)));
    }
    ledger.forgetBlock(damage.block());
  }
}
