package dev.pinfold.replication.log;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.ClusterPort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalAddress;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalServerChannel;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;

/// A member's running Raft server. Ratis gives a server one id for all its groups, whereas a member
/// needs a new voter id whenever it loses its log. Each member therefore has its own server, which
/// receives its calls through the node's [ClusterPort].
///
/// Safe for use by many threads.
public final class Group implements AutoCloseable {

  private static final long STEP_DOWN_MILLIS = 3_000;

  static {
    // Otherwise Ratis exits the process when a port is in use.
    ExitUtils.disableSystemExit();
  }

  /// Serves the in-memory channels to which the servers are bound instead of ports.
  private static final EventLoopGroup UNBOUND =
      new DefaultEventLoopGroup(1, Thread.ofPlatform().daemon().name("raft-unbound").factory());

  private final RaftGroupId id;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final VoteFile votes;
  private final Runnable unroute;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  /// Starts the Raft server.
  ///
  /// @param voter this member's voter id
  /// @param address the address at which other members reach it
  public Group(
      String cluster,
      String voter,
      String address,
      JournalMachine machine,
      RaftSettings settings,
      @Nullable GrpcTlsConfig tls,
      ClusterPort port)
      throws IOException {
    id = RaftGroupId.valueOf(UUID.fromString(cluster));
    // A joining member lists itself as a voter: its vote may be needed before it has the entry that
    // makes it one. No member votes for it until then.
    Map<String, String> voters = new TreeMap<>(machine.position().voters());
    voters.put(voter, address);
    Parameters parameters = new Parameters();
    List<ServerServiceDefinition> services = new ArrayList<>();
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (builder, _) -> {
          // The server that Ratis has configured is built only to obtain its services.
          Server unused = inMemory(builder).build();
          services.addAll(unused.getServices());
          unused.shutdownNow();
          return inMemory(NettyServerBuilder.forAddress(new LocalAddress(client.toString())));
        });
    if (tls != null) {
      GrpcConfigKeys.TLS.setConf(parameters, tls);
    }
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(voter))
            .setGroup(RaftGroup.valueOf(id, peers(voters)))
            .setStateMachine(machine)
            .setProperties(settings.properties())
            .setParameters(parameters)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    votes = new LogFiles(settings.storage(), cluster).votes();
    try {
      server.start();
      votes.reserveSpare();
      division = server.getDivision(id);
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
    unroute = port.raft().add(id, voter, services);
  }

  private static NettyServerBuilder inMemory(NettyServerBuilder builder) {
    return builder
        .channelType(LocalServerChannel.class)
        .bossEventLoopGroup(UNBOUND)
        .workerEventLoopGroup(UNBOUND);
  }

  private static List<RaftPeer> peers(Map<String, String> voters) {
    return voters.entrySet().stream()
        .map(
            voter ->
                RaftPeer.newBuilder().setId(voter.getKey()).setAddress(voter.getValue()).build())
        .toList();
  }

  private static Map<String, String> voters(Iterable<RaftPeer> peers) {
    Map<String, String> voters = new TreeMap<>();
    peers.forEach(peer -> voters.put(peer.getId().toString(), peer.getAddress()));
    return voters;
  }

  /// Returns the voters' addresses by id, as of the end of the log.
  public Map<String, String> voters() {
    return voters(division.getRaftConf().getCurrentPeers());
  }

  /// Returns the voter sets that each need a majority. There are two during a joint consensus.
  public List<Map<String, String>> electorates() {
    RaftConfiguration now = division.getRaftConf();
    return Stream.of(now.getCurrentPeers(), now.getPreviousPeers())
        .filter(peers -> !peers.isEmpty())
        .map(Group::voters)
        .toList();
  }

  public boolean isRunning() {
    return division.getInfo().isAlive();
  }

  /// Returns whether Ratis has failed to store its term and vote. [#close] restores them.
  public boolean hasLostVote() {
    return votes.isEmpty();
  }

  /// Returns whether the whole log is synced to disk.
  public boolean isSynced() {
    return division.getRaftLog().getFlushIndex() + 1 >= division.getRaftLog().getNextIndex();
  }

  public boolean leads() {
    return division.getInfo().isLeaderReady();
  }

  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  /// Returns the leader's voter id, or null if no leader is known.
  public @Nullable String leader() {
    RaftPeerId leader = division.getInfo().getLeaderId();
    return leader == null ? null : leader.toString();
  }

  /// Proposes an entry.
  ///
  /// @return a future that completes when the entry is applied on this member. If it fails, the
  ///     entry may still be committed
  public CompletableFuture<?> propose(Proposal proposal) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(id)
            .setCallId(calls.incrementAndGet())
            .setMessage(Message.valueOf(proposal.encode()))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    try {
      return server
          .submitClientRequestAsync(request)
          .thenAccept(reply -> verify(reply, ErrorCodes.NOT_LEADER));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Changes the set of voters and waits until the change is committed.
  public void elect(Map<String, String> voters) {
    try {
      verify(
          server.setConfiguration(
              new SetConfigurationRequest(
                  client, server.getId(), id, calls.incrementAndGet(), peers(voters))),
          ErrorCodes.MEMBERS_UNCHANGED);
    } catch (IOException e) {
      throw refused(ErrorCodes.MEMBERS_UNCHANGED, e);
    }
  }

  /// Transfers leadership to a voter and waits for the transfer to complete.
  public void transfer(String voter, Duration timeout) {
    try {
      verify(
          server.transferLeadership(
              new TransferLeadershipRequest(
                  client,
                  server.getId(),
                  id,
                  calls.incrementAndGet(),
                  RaftPeerId.valueOf(voter),
                  timeout.toMillis())),
          ErrorCodes.TRANSFER_FAILED);
    } catch (IOException e) {
      throw refused(ErrorCodes.TRANSFER_FAILED, e);
    }
  }

  /// Steps down as leader without waiting.
  public void stepDown() {
    try {
      CompletableFuture<?> _ =
          server.transferLeadershipAsync(
              new TransferLeadershipRequest(
                  client, server.getId(), id, calls.incrementAndGet(), null, STEP_DOWN_MILLIS));
    } catch (IOException e) {
      throw refused(ErrorCodes.TRANSFER_FAILED, e);
    }
  }

  private static void verify(RaftClientReply reply, String code) {
    if (!reply.isSuccess()) {
      throw refused(code, reply.getException());
    }
  }

  private static ProblemException refused(String code, Exception cause) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE, code, "Raft rejected the request: " + cause.getMessage()),
        cause);
  }

  /// Deletes the log segments that end before an index. Failures are reported to the state machine.
  public void purgeBefore(long index) {
    CompletableFuture<?> _ = division.getRaftLog().purge(index - 1);
  }

  /// Opens a new connection to a voter. After a long partition, TCP can take minutes to retransmit
  /// on the old one.
  public void reconnect(String voter) {
    server
        .getServerRpc()
        .handleException(
            RaftPeerId.valueOf(voter), new IOException("the member was unreachable"), true);
  }

  @Override
  public void close() throws IOException {
    unroute.run();
    server.close();
    if (votes.isEmpty()) {
      // Ratis remembers the last version that it stored. It has granted no vote in a later term.
      RaftStorageMetadata stored = division.getRaftStorage().getMetadataFile().getMetadata();
      votes.restore(term(), stored.getTerm() == term() ? stored.getVotedFor().toString() : "");
    }
  }
}
