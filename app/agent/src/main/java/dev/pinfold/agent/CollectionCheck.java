package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Export;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.protocol.ProtectedPins;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.agent.verify.Verification;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.DeniedBlocks;
import dev.pinfold.content.blocks.GuardedCollection;
import dev.pinfold.content.kubo.KuboClient;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The check before a garbage collection: every wanted block of the daemon has to be below a pin.
/// No work may run meanwhile.
///
/// @param verify runs a full verification
record CollectionCheck(
    String peer,
    Coordinator coordinator,
    WorkTable table,
    Outbox outbox,
    Consumer<Verification.Observer> verify) {

  private static final Duration REPORTS_WAIT = Duration.ofSeconds(10);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);
  private static final int ATTEMPTS_MAX = 15;

  /// Removes the denied pins that have no placement, and returns the check of the daemon's blocks.
  DeniedBlocks deniedBlocks(KuboClient daemon) {
    verify.accept(Verification.Observer.NONE);
    return new DeniedBlocks(daemon, cids -> coordinator.denied(peer, cids, true));
  }

  /// @throws ProblemException if the check is incomplete
  void run(GuardedCollection collection) throws InterruptedException {
    // Without the last results, the server would also protect the fetches that were just abandoned.
    outbox.awaitEmpty(REPORTS_WAIT);
    String after = null;
    do {
      ProtectedPins page = page(after);
      for (Export.Root pin : page.pins()) {
        collection.protect(pin.cid(), pin.recursive());
      }
      after = page.next();
    } while (after != null);
    // This comes last, so that little time passes between the daemon's list and the collection.
    verify.accept(
        new Verification.Observer() {
          @Override
          public void placed(Placement placement, boolean listed) {
            try {
              check(placement, listed, collection);
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
              throw new ProblemException(
                  Problem.of(
                      Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The check was cancelled."),
                  e);
            }
          }
        });
    collection.prepare();
  }

  private void check(Placement placement, boolean listed, GuardedCollection collection)
      throws InterruptedException {
    String cid = placement.cid();
    if (collection.replaceIfBroken(cid)) {
      return;
    }
    switch (placement.status()) {
      case PINNED, QUEUED, PINNING -> {
        if (listed) {
          collection.expectPin(cid, placement.recursive());
          if (placement.check() || placement.status() != Placement.Status.PINNED) {
            collection.requireLinks(cid, placement.recursive());
          }
        } else if (placement.status() == Placement.Status.PINNED && !table.has(cid)) {
          collection.pinAgain(cid, placement.recursive());
        } else {
          collection.protect(cid, placement.recursive());
        }
      }
      // The server lists the failed placements that it will retry among the protected pins.
      case FAILED, UNPIN_QUEUED, UNPINNING -> {}
    }
  }

  /// Retries while the server is unavailable, for example while it counts the pins after an outage.
  private ProtectedPins page(@Nullable String after) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return coordinator.protectedPins(peer, after);
      } catch (ProblemException e) {
        if (e.problem().kind() == Problem.Kind.NOT_FOUND) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.SERVER_FAILED,
                  "the server does not list the pins to protect; upgrade all servers"),
              e);
        }
        if (attempt == ATTEMPTS_MAX || e.problem().kind() != Problem.Kind.UNAVAILABLE) {
          throw e;
        }
      }
      Thread.sleep(RETRY_AFTER);
    }
  }
}
