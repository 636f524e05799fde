package dev.pinfold.replication.log;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.replication.link.Wire;
import java.io.IOException;
import java.util.Collection;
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
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// The Raft state machine, which applies log entries to a replica. This is the only way in which a
/// replica changes, even on the leader.
///
/// Journal entries are numbered and the database stores the number of its last one, so the log can
/// be replayed from any earlier position.
public final class JournalMachine extends BaseStateMachine {

  /// Callbacks to the member. They run on Ratis threads.
  public interface Observer {
    /// Called when a leader role begins, before any of its entries is applied.
    default void begins(long tenure) {}

    /// Called when the leader has changed, and when this member starts or stops leading.
    default void leaderChanged() {}

    /// Called when the log can no longer be written.
    default void fails() {}

    /// Called when the replica is at the entry where members compare their databases.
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

  // Used only by the thread that applies entries.
  private ByteString parts = ByteString.EMPTY;
  private long entry;
  private SortedMap<String, String> voters;
  private boolean joint;

  // Guarded by the lock under which a leader appends.
  private long tenure;
  private long tenureTerm;
  private long nextSerial;

  /// @param saved the position from which to apply the log
  /// @param format the newest database format that this version supports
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

  /// Returns the last applied position that is not inside a multi-part journal entry or a joint
  /// consensus.
  public Position position() {
    return position;
  }

  public Charter charter() {
    return charter;
  }

  /// Returns the number of bytes applied so far.
  public long bytes() {
    return bytes.get();
  }

  /// Records that a position has been saved to disk.
  public void saved(Position durable) {
    saved = durable;
  }

  /// Returns the failure that stopped the state machine, or null.
  public @Nullable Throwable failure() {
    return failure.get();
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    Position now = saved;
    return now.index() < 0 ? null : new FileListSnapshotInfo(List.of(), now.term(), now.index());
  }

  /// Lets a leader role append only in its own term and without gaps. The log therefore has a
  /// prefix of each role's proposals, and none of them after the next role begins.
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
      throw new StateMachineException("the leader term has ended", false);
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
      } catch (RuntimeException | Error e) {
        failure.compareAndSet(null, e);
      }
    }
    // After a failure nothing more is applied, and the position does not advance.
    return CompletableFuture.failedFuture(new IOException("this member is leaving the Raft group"));
  }

  /// Applies a log entry that contains a proposal.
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

  /// Remembers a configuration until its entry is applied. Ratis also reports uncommitted ones.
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
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    observer.leaderChanged();
  }

  @Override
  public void notifyLeaderReady() {
    observer.leaderChanged();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    observer.leaderChanged();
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
    // The member leaves the group to fetch a checkpoint, and then rejoins.
    return new CompletableFuture<>();
  }

  /// Returns the error for a member that needs a checkpoint.
  public static ProblemException behind() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.MEMBER_BEHIND,
            "this member cannot catch up from the leader's Raft log and needs a checkpoint"));
  }
}
