package dev.pinfold.replication.log;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.replication.link.Wire;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Applies the log to a replica: the only way in which that changes, on the leader too.
///
/// Entries of the journal are numbered, and the database has the number of its last. So the log may
/// be applied again from any earlier position.
public final class JournalMachine extends BaseStateMachine {

  /// What the member is told, by the threads of Ratis.
  public interface Observer {
    /// A tenure begins. Nothing of it has been applied yet.
    default void begins(long tenure) {}

    /// The log cannot be written any more.
    default void fails() {}

    /// The replica is at the moment that is to be compared.
    default void compares(long moment) {}
  }

  private static final CompletableFuture<Message> DONE =
      CompletableFuture.completedFuture(Message.EMPTY);

  private final Replica replica;
  private final int format;
  private final Observer observer;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final Map<Long, RaftConfigurationProto> configurations = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private volatile Position position;
  private volatile Position saved;
  private volatile Charter charter;

  // For the thread that applies.
  private ByteString parts = ByteString.EMPTY;
  private long entry;
  private SortedMap<String, String> voters;
  private boolean joint;

  // Under the lock with which a leader appends.
  private long tenure;
  private long tenureTerm;
  private long nextSerial;

  /// @param saved from where the log is applied
  /// @param format the latest that this program knows
  public JournalMachine(Replica replica, Position saved, int format, Observer observer) {
    this.replica = replica;
    this.format = format;
    this.observer = observer;
    this.saved = saved;
    this.position = saved;
    this.entry = saved.entry();
    this.voters = saved.voters();
    this.charter = saved.charter();
    setLastAppliedTermIndex(TermIndex.valueOf(saved.term(), saved.index()));
  }

  /// The last position that is applied, and neither within an entry of the journal nor within a
  /// change of voters.
  public Position position() {
    return position;
  }

  public Charter charter() {
    return charter;
  }

  /// How many bytes it has applied.
  public long bytes() {
    return bytes.get();
  }

  /// Notes that a position is on the device.
  public void saved(Position durable) {
    saved = durable;
  }

  /// Why this member cannot go on as it is; null if it can.
  public @Nullable Throwable failure() {
    return failure.get();
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    Position now = saved;
    return now.index() < 0 ? null : new FileListSnapshotInfo(List.of(), now.term(), now.index());
  }

  /// Lets a tenure append only in its term and without a gap. So the log has a prefix of what each
  /// has proposed, and nothing behind the beginning of the next.
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws IOException {
    Proposal proposal = Proposal.decode(transaction.getClientRequest().getMessage().getContent());
    long term = getServer().join().getDivision(getGroupId()).getInfo().getCurrentTerm();
    if (proposal.kind() == Proposal.Kind.BEGIN) {
      tenure = proposal.tenure();
      tenureTerm = term;
    } else if (proposal.tenure() != tenure
        || term != tenureTerm
        || proposal.serial() != nextSerial) {
      throw new StateMachineException("the tenure has ended", false);
    }
    nextSerial = proposal.serial() + 1;
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto logged = transaction.getLogEntry();
    if (failure.get() == null) {
      try {
        apply(logged);
        reached(logged.getTerm(), logged.getIndex());
        return DONE;
      } catch (RuntimeException e) {
        failure.compareAndSet(null, e);
      }
    }
    // Nothing is applied any more, and the position stays.
    return CompletableFuture.failedFuture(new IOException("this member is leaving its group"));
  }

  /// Applies an entry that has a proposal.
  public void apply(LogEntryProto logged) {
    Proposal proposal = Proposal.decode(logged.getStateMachineLogEntry().getLogData());
    bytes.addAndGet(proposal.content().size());
    switch (proposal.kind()) {
      case BEGIN -> {
        parts = ByteString.EMPTY;
        observer.begins(proposal.tenure());
      }
      case PART -> parts = parts.concat(proposal.content());
      case ENTRY -> {
        JournalEntry whole = JournalEntry.of(parts.concat(proposal.content()).toByteArray());
        replica.apply(whole);
        parts = ByteString.EMPTY;
        entry = whole.envelope().number();
      }
      case CHARTER -> amend(Wire.decode(proposal.content().toByteArray(), Charter.class));
    }
  }

  private void amend(Charter next) {
    next.verifyReadable(format);
    if (next.compared() != charter.compared() && replica.last().number() == entry) {
      observer.compares(next.compared());
    }
    charter = next;
  }

  /// Notes voters for when their entry is applied: Ratis also tells of those that are yet to come.
  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    configurations.put(index, configuration);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    RaftConfigurationProto configuration = configurations.remove(index);
    if (configuration != null) {
      joint = configuration.getOldPeersCount() > 0;
      voters = new TreeMap<>();
      configuration
          .getPeersList()
          .forEach(peer -> voters.put(peer.getId().toStringUtf8(), peer.getAddress()));
    }
    if (failure.get() == null) {
      reached(term, index);
    }
  }

  private void reached(long term, long index) {
    updateLastAppliedTermIndex(term, index);
    if (parts.isEmpty() && !joint) {
      position = new Position(term, index, entry, voters, charter);
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failed) {
    failure.compareAndSet(null, cause);
    observer.fails();
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex first) {
    failure.compareAndSet(null, behind());
    // The member leaves the group for the checkpoint, and comes back with it.
    return new CompletableFuture<>();
  }

  /// The problem of a member that needs a checkpoint.
  public static ProblemException behind() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            "member_behind",
            "the leader's log does not bring this member up to date"));
  }
}
