package dev.pinfold.replication;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.documents.Replica;
import dev.pinfold.replication.log.Group;
import dev.pinfold.replication.log.JournalMachine;
import dev.pinfold.replication.log.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Begins and ends the tenures of a member that is in the group, as Raft decides.
///
/// One thread takes the steps; any may ask.
final class Tenures implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Tenures.class.getName());

  /// A leadership whose work has been taken up.
  record Office(Leadership leadership, Administration administration, Runnable end) {}

  private final Context context;
  private final Tenant tenant;
  private final Replica replica;
  private final Readership readership;
  private final List<Thread> ending = new ArrayList<>();
  private volatile @Nullable Leadership proposed;
  private CompletableFuture<?> beginning = CompletableFuture.completedFuture(true);
  private volatile @Nullable Office office;
  private @Nullable Runnable endReading;
  private long readingTriedAt = -1;

  Tenures(Context context, Tenant tenant, Replica replica, Readership readership) {
    this.context = context;
    this.tenant = tenant;
    this.replica = replica;
    this.readership = readership;
  }

  /// That of this member; null if it does not lead.
  @Nullable Office office() {
    Office now = office;
    return now == null || now.leadership().hasEnded() ? null : now;
  }

  /// Ends a leadership before anything of a later one is applied below it.
  void begins(long tenure) {
    Leadership own = proposed;
    if (own != null && own.id() != tenure) {
      own.end();
    }
  }

  /// Ends a leadership for whose proposals the thread of the steps may be waiting.
  void fails() {
    Leadership own = proposed;
    if (own != null) {
      own.end();
    }
  }

  void step(Group group, JournalMachine machine) {
    Leadership own = proposed;
    if (own != null && (own.hasEnded() || !group.leads() || group.term() != own.term())) {
      resign(own);
      if (own.hasStalled()) {
        throw Troubles.unavailable(
            "member_stalled", "as the leader it got nothing written: its disk may hang");
      }
    } else if (own == null && group.leads()) {
      Leadership next = new Leadership(group, replica, context.home(), context.dialer());
      proposed = next;
      Thread.startVirtualThread(next::watch);
      beginning = next.propose(Proposal.Kind.BEGIN, new byte[0]);
    } else if (own != null && office == null && beginning.state() == Future.State.SUCCESS) {
      takeOffice(own, group, machine);
    } else if (endReading == null && readingTriedAt != replica.last().number()) {
      // The tenant may need what a leader has yet to write.
      readingTriedAt = replica.last().number();
      endReading = begin(readership);
    }
  }

  private void takeOffice(Leadership own, Group group, JournalMachine machine) {
    try {
      own.load(machine.charter().format(), context.options().tuning().underWay());
    } catch (RuntimeException e) {
      if (own.hasEnded()) {
        // The next leader has changed the database meanwhile.
        return;
      }
      throw e;
    }
    Administration administration =
        new Administration(
            own,
            group,
            machine,
            context.survey(),
            Objects.requireNonNull(context.home().membership()));
    Runnable end = null;
    try {
      end = begin(own);
    } finally {
      if (end == null) {
        own.end();
      }
      office = new Office(own, administration, Objects.requireNonNullElse(end, () -> {}));
    }
  }

  private @Nullable Runnable begin(Tenure tenure) {
    try {
      return tenant.begin(tenure);
    } catch (ProblemException e) {
      if (tenure.hasEnded() || e.problem().code().equals(Group.NOT_LEADER)) {
        return null;
      }
      throw e;
    }
  }

  private void resign(Leadership own) {
    own.end();
    Office held = office;
    office = null;
    proposed = null;
    if (held != null) {
      end(own, held.end());
    }
  }

  /// In a thread of its own, so that the next tenure does not wait.
  private void end(Tenure tenure, Runnable work) {
    tenure.end();
    ending.removeIf(thread -> !thread.isAlive());
    ending.add(
        Thread.ofPlatform().daemon().name("member-tenure-end").start(() -> windUp(tenure, work)));
  }

  private static void windUp(Tenure tenure, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "the work of a tenure has not ended in order", e);
    }
    try {
      tenure.awaitEmpty();
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts it", e);
    }
    tenure.database().close();
  }

  /// Ends all, without waiting.
  void endAll() {
    Leadership own = proposed;
    if (own != null) {
      resign(own);
    }
    end(readership, Objects.requireNonNullElse(endReading, () -> {}));
  }

  /// Waits until nobody uses the database.
  @Override
  public void close() {
    ending.forEach(Threads::join);
  }
}
