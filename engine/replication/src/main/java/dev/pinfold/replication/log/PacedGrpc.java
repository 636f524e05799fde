package dev.pinfold.replication.log;

import java.util.function.LongUnaryOperator;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/// Ratis's gRPC transport, with flow control for followers that are behind. Without it, two
/// feedback loops can use all the bandwidth or CPU time that such a follower needs to catch up:
///
/// - While its window of unacknowledged requests is full, Ratis sends it a heartbeat for every new
///   entry and for every response, including the responses to these heartbeats. Here, heartbeats
///   are sent only when they are due.
/// - After each rejection, Ratis resends a whole window. The follower rejects the requests that it
///   has received twice, and each of them causes another window. Here, a rejection is followed by a
///   single request, the probe, and repetitions of the same rejection are ignored.
///
/// The class is public because Ratis instantiates it by name.
public final class PacedGrpc implements RpcType {

  @Override
  public String name() {
    return PacedGrpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new GrpcFactory(parameters) {
      @Override
      public LogAppender newLogAppender(
          RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        return new Appender(server, leader, follower);
      }
    };
  }

  /// Its own state is guarded by its monitor: responses arrive on another thread.
  private static final class Appender extends GrpcLogAppender {

    private static final long NONE = RaftLog.INVALID_LOG_INDEX;

    /// The next index that the follower asked for in its last rejection, until it accepts a probe.
    private long wanted = NONE;

    /// The last index of the probe, once that has been sent.
    private long probeEnd = NONE;

    private long probeStart = NONE;
    private long probeNanos;

    /// Whether Ratis has stopped tracking the probe, and so does not notice if it is lost.
    private boolean untracked;

    Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
      super(server, leader, follower);
    }

    /// Ratis calls this for each rejection, and then stops tracking all pending requests.
    ///
    /// @param requestFirstIndex `NONE` for a heartbeat or an untracked request
    @Override
    protected synchronized long getNextIndexForInconsistency(
        long requestFirstIndex, long replyNextIndex) {
      untracked = requestFirstIndex == NONE && replyNextIndex == wanted && awaitsProbe();
      if (untracked) {
        return probeEnd + 1;
      }
      wanted = replyNextIndex;
      probeEnd = NONE;
      return super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
    }

    /// A broken stream has lost the probe.
    @Override
    protected synchronized LongUnaryOperator getNextIndexForError(long newNextIndex) {
      probeEnd = NONE;
      return super.getNextIndexForError(newNextIndex);
    }

    private synchronized boolean awaitsProbe() {
      // Ratis applies a rejection after it has asked for the index, possibly after the probe is
      // sent.
      boolean rewound = getFollower().getNextIndex() == probeStart;
      return getFollower().getMatchIndex() < probeEnd
          && ((untracked || rewound)
              ? System.nanoTime() - probeNanos < RaftSettings.REQUEST_TIMEOUT.toNanos()
              : hasPendingDataRequests());
    }

    @Override
    public long getWaitTimeMs() {
      return awaitsProbe() ? getHeartbeatWaitTimeMs() : super.getWaitTimeMs();
    }

    /// @param onlyHeartbeat whether no entries may be sent
    /// @return null to send nothing
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
        long callId, boolean onlyHeartbeat) throws RaftLogIOException {
      if (onlyHeartbeat || awaitsProbe()) {
        return getHeartbeatWaitTimeMs() > 0 ? null : super.newAppendEntriesRequest(callId, true);
      }
      AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, false);
      if (request != null && request.getEntriesCount() > 0) {
        sending(request.getEntries(0).getIndex(), request.getEntriesList().getLast().getIndex());
      }
      return request;
    }

    private synchronized void sending(long firstIndex, long lastIndex) {
      if (probeEnd != NONE && getFollower().getMatchIndex() >= probeEnd) {
        wanted = NONE;
      }
      probeEnd = wanted == NONE ? NONE : lastIndex;
      probeStart = firstIndex;
      probeNanos = System.nanoTime();
      untracked = false;
    }
  }
}
