package dev.pinfold.replication.log;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.LinkService;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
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
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;

/// A member's server of Raft, while it runs.
///
/// Safe for use by many threads.
public final class Group implements AutoCloseable {

  /// The code of the problem that a member does not lead, or no longer.
  public static final String NOT_LEADER = "not_leader";

  private static final long STEP_DOWN_MILLIS = 3_000;

  static {
    // Else a port that is taken ends the process.
    ExitUtils.disableSystemExit();
  }

  private final RaftGroupId id;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  /// Starts it.
  ///
  /// @param voter the id of this member
  /// @param address at which the others reach it
  public Group(
      String cluster,
      String voter,
      String address,
      JournalMachine machine,
      RaftSettings settings,
      LinkService links)
      throws IOException {
    id = RaftGroupId.valueOf(UUID.fromString(cluster));
    // One that joins counts itself: its vote may be needed before it has the entry that gives it
    // one. Nobody votes for it until then.
    Map<String, String> voters = new TreeMap<>(machine.position().voters());
    voters.put(voter, address);
    Parameters parameters = new Parameters();
    GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, _) -> links.addTo(builder));
    if (links.tls() != null) {
      GrpcConfigKeys.TLS.setConf(parameters, links.tls());
    }
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(voter))
            .setGroup(RaftGroup.valueOf(id, peers(voters)))
            .setStateMachine(machine)
            .setProperties(settings.properties(links.address()))
            .setParameters(parameters)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    try {
      server.start();
      division = server.getDivision(id);
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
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

  /// The addresses of the voters by their ids, as of the end of the log.
  public Map<String, String> voters() {
    return voters(division.getRaftConf().getCurrentPeers());
  }

  /// The sets of voters of each of which a majority is needed: two while they change.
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

  /// Whether all of its log is on its device.
  public boolean isSynced() {
    return division.getRaftLog().getFlushIndex() + 1 >= division.getRaftLog().getNextIndex();
  }

  public boolean leads() {
    return division.getInfo().isLeaderReady();
  }

  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  /// The id of the leader; null if none is known.
  public @Nullable String leader() {
    RaftPeerId leader = division.getInfo().getLeaderId();
    return leader == null ? null : leader.toString();
  }

  /// Proposes an entry.
  ///
  /// @return what completes when it is applied here; if that fails, it may be agreed all the same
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
          .thenAccept(reply -> verify(reply, NOT_LEADER));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Changes the voters, and waits until that is agreed.
  public void elect(Map<String, String> voters) {
    try {
      verify(
          server.setConfiguration(
              new SetConfigurationRequest(
                  client, server.getId(), id, calls.incrementAndGet(), peers(voters))),
          "members_unchanged");
    } catch (IOException e) {
      throw refused("members_unchanged", e);
    }
  }

  /// Lets another voter lead, and waits until it does.
  public void transfer(String voter, Duration patience) {
    try {
      verify(
          server.transferLeadership(
              new TransferLeadershipRequest(
                  client,
                  server.getId(),
                  id,
                  calls.incrementAndGet(),
                  RaftPeerId.valueOf(voter),
                  patience.toMillis())),
          "transfer_failed");
    } catch (IOException e) {
      throw refused("transfer_failed", e);
    }
  }

  /// Ends its lead, without waiting.
  public void stepDown() {
    try {
      CompletableFuture<?> _ =
          server.transferLeadershipAsync(
              new TransferLeadershipRequest(
                  client, server.getId(), id, calls.incrementAndGet(), null, STEP_DOWN_MILLIS));
    } catch (IOException e) {
      throw refused("transfer_failed", e);
    }
  }

  private static void verify(RaftClientReply reply, String code) {
    if (!reply.isSuccess()) {
      throw refused(code, reply.getException());
    }
  }

  private static ProblemException refused(String code, Exception cause) {
    return new ProblemException(
        Problem.of(Problem.Kind.UNAVAILABLE, code, "Raft has refused it: " + cause.getMessage()),
        cause);
  }

  /// Deletes the files of the log that end before an entry. A failure reaches the state machine.
  public void purgeBefore(long index) {
    CompletableFuture<?> _ = division.getRaftLog().purge(index - 1);
  }

  /// Takes a new connection to a voter. On one that was cut for long, TCP waits minutes before it
  /// sends again.
  public void reconnect(String voter) {
    server
        .getServerRpc()
        .handleException(RaftPeerId.valueOf(voter), new IOException("it was away"), true);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
