package dev.pinfold.replication.log;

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

/// Ratis's gRPC transport, except that it sends heartbeats only when they are due.
///
/// While a follower has the maximum number of unacknowledged requests, Ratis sends it a heartbeat
/// for every new entry and for every response, including the responses to these heartbeats. They
/// can use all the bandwidth or CPU time that a slow follower needs to catch up.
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

    Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
      super(server, leader, follower);
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
        long callId, boolean heartbeat) throws RaftLogIOException {
      return heartbeat && getHeartbeatWaitTimeMs() > 0
          ? null
          : super.newAppendEntriesRequest(callId, heartbeat);
    }
  }
}
