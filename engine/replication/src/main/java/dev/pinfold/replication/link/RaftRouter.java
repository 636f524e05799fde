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

    private final ServerCall<Q, R> call;
    private final Metadata headers;
    private ServerCall.Listener<Q> target = new ServerCall.Listener<>() {};
    private boolean decided;

    Routed(ServerCall<Q, R> call, Metadata headers) {
      this.call = call;
      this.headers = headers;
    }

    @Override
    protected ServerCall.Listener<Q> delegate() {
      return target;
    }

    @Override
    public void onMessage(Q message) {
      if (!decided) {
        decided = true;
        route(find(message));
      }
      target.onMessage(message);
    }

    private void route(@Nullable ServerServiceDefinition service) {
      if (service == null) {
        call.close(Status.UNAVAILABLE.withDescription("the voter is not running"), new Metadata());
        return;
      }
      @SuppressWarnings("unchecked") // Both definitions have the methods of one descriptor.
      ServerMethodDefinition<Q, R> method =
          (ServerMethodDefinition<Q, R>)
              service.getMethod(call.getMethodDescriptor().getFullMethodName());
      target = method.getServerCallHandler().startCall(call, headers);
    }

    @Override
    public void onHalfClose() {
      if (!decided) {
        call.close(Status.OK, new Metadata());
      }
      target.onHalfClose();
    }
  }
}
