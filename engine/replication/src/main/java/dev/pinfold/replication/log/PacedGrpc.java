package dev.pinfold.replication.log;

import java.util.concurrent.atomic.AtomicReference;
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
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/// Ratis's gRPC transport, with flow control for followers that are behind. Without it, two
/// feedback
/// loops can use all the bandwidth or CPU time that such a follower needs to catch up:
///
/// - While its window of unacknowledged requests is full, Ratis sends it a heartbeat for every new
///   entry and for every response, including the responses to these heartbeats. Here, heartbeats
/// are
///   sent only when they are due.
/// - When it rejects a request, Ratis resends a whole window. The follower rejects the requests
/// that
///   it has received twice, and each of them causes another window. Here, a rejection limits the
///   window to one request until the follower has accepted one.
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

  private static final class Appender extends GrpcLogAppender {

    private enum State {
      PIPELINING,
      REJECTED,
      PROBING
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.PIPELINING);

    Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
      super(server, leader, follower);
    }

    /// Ratis calls this for each rejected request, and then forgets all pending requests.
    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
      state.set(State.REJECTED);
      return super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
    }

    private boolean awaitsProbe() {
      return state.get() != State.PIPELINING && hasPendingDataRequests();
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
      state.compareAndSet(State.PROBING, State.PIPELINING);
      AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, false);
      if (request != null && request.getEntriesCount() > 0) {
        state.compareAndSet(State.REJECTED, State.PROBING);
      }
      return request;
    }
  }
}
