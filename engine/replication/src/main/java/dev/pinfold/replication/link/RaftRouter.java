package dev.pinfold.replication.link;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/// Passes each call of Ratis's server protocol to the voter that its first message addresses.
///
/// Safe for use by many threads.
public final class RaftRouter {

  private record Voter(RaftGroupId group, String id) {}

  private final Map<Voter, ServerServiceDefinition> voters = new ConcurrentHashMap<>();

  RaftRouter() {}

  /// Routes a voter's calls to its Raft server.
  ///
  /// @param services the gRPC services of that server
  /// @return an action that removes the route
  public Runnable add(RaftGroupId group, String voter, List<ServerServiceDefinition> services) {
    ServerServiceDefinition service =
        services.stream()
            .filter(
                each ->
                    each.getServiceDescriptor()
                        .getName()
                        .equals(RaftServerProtocolServiceGrpc.SERVICE_NAME))
            .findAny()
            .orElseThrow();
    Voter key = new Voter(group, voter);
    voters.put(key, service);
    return () -> voters.remove(key, service);
  }

  ServerServiceDefinition definition() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(RaftServerProtocolServiceGrpc.SERVICE_NAME);
    RaftServerProtocolServiceGrpc.getServiceDescriptor()
        .getMethods()
        .forEach(method -> add(service, method));
    return service.build();
  }

  private <Q, R> void add(ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method) {
    service.addMethod(
        method,
        (call, headers) -> {
          call.request(1);
          return new Routed<>(call, headers);
        });
  }

  private @Nullable ServerServiceDefinition find(Object message) {
    RaftRpcRequestProto request =
        switch (message) {
          case AppendEntriesRequestProto append -> append.getServerRequest();
          case RequestVoteRequestProto vote -> vote.getServerRequest();
          case InstallSnapshotRequestProto install -> install.getServerRequest();
          case StartLeaderElectionRequestProto election -> election.getServerRequest();
          default -> null; // Ratis's read index is not used.
        };
    return request == null
        ? null
        : voters.get(
            new Voter(
                ProtoUtils.toRaftGroupId(request.getRaftGroupId()),
                request.getReplyId().toStringUtf8()));
  }

  /// Ignores a call's events until its first message, and forwards them from then on.
  private final class Routed<Q, R> extends ForwardingServerCallListener<Q> {

    private final SharedCall<Q, R> call;
    private final Metadata headers;
    private ServerCall.Listener<Q> target = new ServerCall.Listener<>() {};
    private @Nullable ServerServiceDefinition service;

    Routed(ServerCall<Q, R> call, Metadata headers) {
      this.call = new SharedCall<>(call);
      this.headers = headers;
    }

    @Override
    protected ServerCall.Listener<Q> delegate() {
      return target;
    }

    /// A stream ends when its server has stopped. That server would ignore heartbeats without
    /// failing the stream, so the leader would never reach the server that replaces it.
    @Override
    public void onMessage(Q message) {
      ServerServiceDefinition current = find(message);
      if (current == null || (service != null && !service.equals(current))) {
        call.close(Status.UNAVAILABLE.withDescription("the voter is not running"), new Metadata());
        return;
      }
      if (service == null) {
        service = current;
        @SuppressWarnings("unchecked") // Both definitions have the methods of one descriptor.
        ServerMethodDefinition<Q, R> method =
            (ServerMethodDefinition<Q, R>)
                current.getMethod(call.getMethodDescriptor().getFullMethodName());
        target = method.getServerCallHandler().startCall(call, headers);
      }
      target.onMessage(message);
    }

    @Override
    public void onHalfClose() {
      if (service == null) {
        call.close(Status.OK, new Metadata());
      }
      target.onHalfClose();
    }
  }

  /// A call that the router may close while Ratis responds on another thread.
  private static final class SharedCall<Q, R>
      extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {

    private boolean closed;

    SharedCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!closed) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(R message) {
      if (!closed) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        super.close(status, trailers);
      }
    }
  }
}
