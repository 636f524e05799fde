package dev.pinfold.replication;

import dev.pinfold.base.ErrorCodes;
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

/// Starts and ends the roles of a member in the Raft group, following the Raft state.
///
/// One thread calls [#step]; any thread may query the roles.
final class RoleManager implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(RoleManager.class.getName());

  /// A leader role whose work the [Tenant] has started.
  record ActiveLeader(Leadership leadership, Administration administration, Runnable end) {}

  private final Context context;
  private final Tenant tenant;
  private final Replica replica;
  private final Readership readership;
  private final List<Thread> ending = new ArrayList<>();
  private volatile @Nullable Leadership proposed;
  private CompletableFuture<?> beginning = CompletableFuture.completedFuture(true);
  private volatile @Nullable ActiveLeader activeLeader;
  private @Nullable Runnable endReading;
  private long readingTriedAt = -1;

  RoleManager(Context context, Tenant tenant, Replica replica, Readership readership) {
    this.context = context;
    this.tenant = tenant;
    this.replica = replica;
    this.readership = readership;
  }

  /// Returns this member's active leader role, or null if it does not lead.
  @Nullable ActiveLeader activeLeader() {
    ActiveLeader now = activeLeader;
    return now == null || now.leadership().hasEnded() ? null : now;
  }

  /// Ends this member's leader role before any entry of a later leader is applied to its database.
  void begins(long tenure) {
    Leadership own = proposed;
    if (own != null && own.id() != tenure) {
      own.end();
    }
  }

  /// Ends the leader role, because the stepping thread may be waiting for its proposals.
  void fails() {
    Leadership own = proposed;
    if (own != null) {
      own.end();
    }
  }

  /// Returns whether the roles match the Raft state, so that [#step] has nothing to do.
  boolean isSettled(Group group) {
    return endReading != null && (group.leads() ? activeLeader() != null : proposed == null);
  }

  void step(Group group, JournalMachine machine) {
    Leadership own = proposed;
    if (own != null && (own.hasEnded() || !group.leads() || group.term() != own.term())) {
      resign(own);
      if (own.hasStalled()) {
        throw ReplicationErrors.unavailable(
            ErrorCodes.MEMBER_STALLED,
            "the leader stepped down because its writes stalled: its disk may be hanging");
      }
    } else if (own == null && group.leads()) {
      Leadership next = new Leadership(group, replica, context.home(), context.dialer());
      proposed = next;
      Thread.startVirtualThread(next::watch);
      beginning = next.propose(Proposal.Kind.BEGIN, new byte[0]);
    } else if (own != null && activeLeader == null && beginning.state() == Future.State.SUCCESS) {
      becomeLeader(own, group, machine);
    } else if (endReading == null && readingTriedAt != replica.last().number()) {
      // The tenant may need data that a leader has yet to write, so retry after each entry.
      readingTriedAt = replica.last().number();
      endReading = begin(readership);
    }
  }

  private void becomeLeader(Leadership own, Group group, JournalMachine machine) {
    Administration administration =
        new Administration(
            own,
            group,
            machine,
            context.poller(),
            Objects.requireNonNull(context.home().membership()));
    try {
      // The tenant may be unable to lead in the previous format.
      administration.raiseFormat(Math.min(context.format(), tenant.acceptedFormat()));
      own.load(machine.charter().format(), context.options().tuning().underWay());
    } catch (RuntimeException e) {
      if (own.hasEnded()) {
        // A new leader has changed the database in the meantime.
        return;
      }
      throw e;
    }
    Runnable end = null;
    try {
      end = begin(own);
    } finally {
      if (end == null) {
        own.end();
      }
      activeLeader =
          new ActiveLeader(own, administration, Objects.requireNonNullElse(end, () -> {}));
    }
  }

  private @Nullable Runnable begin(Tenure tenure) {
    try {
      return tenant.begin(tenure);
    } catch (ProblemException e) {
      if (tenure.hasEnded() || e.problem().code().equals(ErrorCodes.NOT_LEADER)) {
        return null;
      }
      throw e;
    }
  }

  private void resign(Leadership own) {
    own.end();
    ActiveLeader held = activeLeader;
    activeLeader = null;
    proposed = null;
    if (held != null) {
      end(own, held.end());
    }
  }

  /// Ends a role in a separate thread, so that the next role does not wait.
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
      LOG.log(System.Logger.Level.WARNING, "cannot cleanly stop the work of a member role", e);
    }
    try {
      tenure.awaitEmpty();
    } catch (InterruptedException e) {
      throw new IllegalStateException("unexpected interrupt while ending a member role", e);
    }
    tenure.database().close();
  }

  /// Ends all roles without waiting.
  void endAll() {
    Leadership own = proposed;
    if (own != null) {
      resign(own);
    }
    end(readership, Objects.requireNonNullElse(endReading, () -> {}));
  }

  /// Waits until no thread uses the database.
  @Override
  public void close() {
    ending.forEach(Threads::join);
  }
}
