package dev.pinfold.agent;

import dev.pinfold.agent.verify.DamageLedger;
import dev.pinfold.agent.verify.Scrubber;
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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hashes the blocks of a work item's replica and replaces the damaged ones, without a rate limit.
/// Kubo itself pins whatever bytes it finds on its disk. Thread-safe.
final class ReplicaRepairer {

  private static final Logger LOG = System.getLogger(ReplicaRepairer.class.getName());

  private static final int SKIPPED_MAX = 100_000;

  private final KuboClient daemon;
  private final KuboBlocks blocks;
  private final BlockReplacer replacer;
  private final DamageLedger ledger;
  private final Scrubber scrubber;

  ReplicaRepairer(KuboClient daemon, DamageLedger ledger, Scrubber scrubber) {
    this.scrubber = scrubber;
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
    if (ledger.has(run.item.cid())) {
      return false;
    }
    Pass pass = new Pass(run);
    boolean intact = pass.next().isEmpty();
    if (intact) {
      pass.conclude();
    }
    return intact;
  }

  /// Runs the call that pins a replica, and ensures that the replica is intact afterwards. Unless
  /// there is damage, no block is read twice.
  ///
  /// @param fetch null if the daemon already has the pin
  /// @throws ProblemException `replica_damaged`
  void pin(Run run, @Nullable Runnable fetch) {
    String cid = run.item.cid();
    Pass before = null;
    if (fetch != null) {
      if (isNeeded(run)) {
        // A corrupt block would make `pin/add` fail or follow a wrong link.
        before = new Pass(run);
        before.repair(false);
        // Without a pin, the replica is now only incomplete.
        markIntact(cid);
        run.hashed = before.all;
      }
      fetch.run();
      run.hashed = false;
    }
    if (before == null && !isNeeded(run)) {
      return;
    }
    Pass pass = before != null && before.resume() ? before : new Pass(run);
    // A garbage collection that has read a corrupt node removes the blocks below it, even after
    // the node is repaired. Their check therefore counts only after that collection has ended.
    while (true) {
      if (ledger.has(cid)) {
        daemon.awaitCollection();
      }
      if (!pass.repair(true)) {
        break;
      }
      pass = new Pass(run);
    }
    pass.conclude();
    markIntact(cid);
  }

  private void markIntact(String cid) {
    if (ledger.markIntact(cid)) {
      LOG.log(Level.INFO, "repaired a damaged replica: cid=" + cid);
    }
  }

  /// One walk over the blocks of a replica.
  private final class Pass {

    private final Run run;
    private final boolean all;
    private final BlockChecker checker;

    /// The missing blocks that were left to the fetch, up to [#SKIPPED_MAX].
    private final List<Cid> skipped = new ArrayList<>();

    private long read;

    Pass(Run run) {
      this.run = run;
      this.all = hashesAll(run);
      this.checker =
          new BlockChecker(
              blocks,
              run.item.cid(),
              run.item.recursive(),
              leaf -> all || ledger.suspects(leaf),
              _ -> run.progress(++read));
    }

    List<Damage> next() {
      try {
        return checker.next();
      } catch (InterruptedException e) {
        throw cancelled(e);
      }
    }

    /// Continues with the blocks that were fetched. Returns false if a new pass is needed instead.
    boolean resume() {
      checker.resume(skipped);
      return all
          && skipped.size() < SKIPPED_MAX
          && !ledger.has(run.item.cid())
          && !ledger.suspectsAnyBlock();
    }

    /// Returns whether it has replaced a corrupt block that may have links.
    ///
    /// @param missing whether a missing block is damage
    boolean repair(boolean missing) {
      boolean relinked = false;
      for (List<Damage> found = next(); !found.isEmpty(); found = next()) {
        run.touch();
        List<Damage> batch = new ArrayList<>();
        for (Damage damage : found) {
          if (missing || damage.kind() != Damage.Kind.MISSING) {
            batch.add(damage);
          } else if (skipped.size() < SKIPPED_MAX) {
            skipped.add(damage.block());
          }
        }
        // The other peers are asked for the whole batch at once.
        scrubber.record(run.item.cid(), batch);
        try {
          for (Damage damage : batch) {
            replace(run, checker, damage);
            relinked |= damage.kind() == Damage.Kind.CORRUPT && damage.block().codec() != Cid.RAW;
          }
        } catch (InterruptedException e) {
          throw cancelled(e);
        }
      }
      return relinked;
    }

    /// Records in the run what a pass that left no damage has proved.
    void conclude() {
      run.hashed = all;
      run.sizeBytes = checker.bytes();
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
