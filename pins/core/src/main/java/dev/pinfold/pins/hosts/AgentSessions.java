package dev.pinfold.pins.hosts;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Admits one agent per peer, so that the clone of a host cannot take that host's pins.
///
/// A new session displaces the current one, because it is usually a restart. If the displaced
/// session then sends a heartbeat, two agents are running, and the older one is admitted again.
/// The other is rejected until it restarts, once the admitted agent has proved to be running.
///
/// Thread-safe.
public final class AgentSessions {

  private static final int DISPLACED_MAX = 16;

  /// An agent that has never had a response retries at least every ten seconds.
  private static final Duration ALERT_MIN = Duration.ofSeconds(30);

  /// @param at when the session was displaced, or the epoch if it is rejected permanently
  /// @param older whether this session was running before the current one
  private record Displaced(String session, Instant at, boolean older) {}

  /// @param displaced the least recently heard session first
  /// @param rejected when a heartbeat was last rejected
  private record State(String current, List<Displaced> displaced, Instant rejected) {

    @Nullable Displaced find(String session) {
      return displaced.stream().filter(one -> one.session.equals(session)).findAny().orElse(null);
    }

    /// Returns the displaced sessions without one session, and with another at the end.
    List<Displaced> replace(String removed, Displaced added) {
      List<Displaced> list = new ArrayList<>(displaced);
      list.removeIf(one -> one.session.equals(removed));
      list.add(added);
      return list.subList(Math.max(0, list.size() - DISPLACED_MAX), list.size());
    }
  }

  private static final RecordTable<State> SESSIONS =
      RecordTable.of(RecordKind.PEER_SESSIONS, State.class);

  private final Registry registry;
  private final Duration silence;
  private final Clock clock;

  /// The state of each peer as of its last heartbeat on this server.
  private final Map<String, State> states = new ConcurrentHashMap<>();

  /// @param silence the time without heartbeats after which a peer is down
  public AgentSessions(Registry registry, Duration silence, Clock clock) {
    this.registry = registry;
    this.silence = silence;
    this.clock = clock;
  }

  /// Checks the session of a known peer's heartbeat.
  ///
  /// @param peer the peer as of its last accepted heartbeat
  /// @param host its state as of that heartbeat
  /// @param alive whether that heartbeat is recent
  /// @throws ProblemException `peer_duplicate`
  public void admit(PeerView peer, HostState host, boolean alive, String session) {
    UnaryOperator<State> change = old -> next(old, peer, host, alive, session);
    RecordTable<State> table =
        SESSIONS.withDefault(new State(host.session(), List.of(), Instant.EPOCH));
    State state = table.getOrDefault(registry, peer.id());
    if (!change.apply(state).equals(state)) {
      state =
          Objects.requireNonNull(
              table.update(registry, peer.id(), old -> change.apply(table.orDefault(old))));
    }
    states.put(peer.id(), state);
    if (!state.current.equals(session)) {
      throw duplicate(peer.id());
    }
  }

  private State next(State state, PeerView peer, HostState host, boolean alive, String session) {
    if (state.current.equals(session)) {
      return state;
    }
    Instant now = clock.instant();
    List<Displaced> others = state.replace(session, new Displaced(state.current, now, true));
    Displaced known = state.find(session);
    if (known == null) {
      return new State(session, others, state.rejected);
    }
    // A late heartbeat of a stopped agent can displace its successor. Such an agent neither sends
    // heartbeats for long, nor completes the confirmation that its return has started.
    boolean permanent =
        peer.seen().isAfter(known.at.plus(silence))
            || (!known.older && host.confirmed() != null && host.session().equals(state.current));
    if (!permanent && (known.older || !alive)) {
      // The sessions that started after the returning one cannot displace it again.
      others.replaceAll(
          one ->
              one.at.isBefore(known.at) && !one.session.equals(state.current)
                  ? one
                  : new Displaced(one.session, one.at, false));
      return new State(session, others, state.rejected);
    }
    Displaced rejected = permanent ? new Displaced(session, Instant.EPOCH, false) : known;
    return rejected.equals(known) && isWithin(state.rejected, silence.dividedBy(3))
        ? state
        : new State(state.current, state.replace(session, rejected), now);
  }

  /// Checks the session of any other request of an agent, without reading the store.
  ///
  /// @param session null if the request names none. It may then come from either of two agents
  /// @throws ProblemException `peer_duplicate`
  public void check(String peer, @Nullable String session) {
    State state = states.get(peer);
    if (state != null && (session == null ? isDuplicated(state) : state.find(session) != null)) {
      throw duplicate(peer);
    }
  }

  /// Returns the peers for which a second agent is sending heartbeats.
  public List<String> duplicated() {
    List<String> peers = new ArrayList<>();
    SESSIONS.forEach(
        registry,
        (peer, state) -> {
          if (isDuplicated(state)) {
            peers.add(peer);
          }
        });
    return peers;
  }

  /// Deletes the sessions of a removed peer.
  public void remove(String peer) {
    SESSIONS.remove(registry, peer);
    states.remove(peer);
  }

  private boolean isDuplicated(State state) {
    return isWithin(state.rejected, silence) || isWithin(state.rejected, ALERT_MIN);
  }

  private boolean isWithin(Instant time, Duration period) {
    return Duration.between(time, clock.instant()).abs().compareTo(period) <= 0;
  }

  private static ProblemException duplicate(String peer) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.PEER_DUPLICATE,
                "another agent is using this peer ID; give a cloned host a new IPFS identity and"
                    + " peer ID, or stop the other agent and restart this one")
            .with("peer", peer));
  }
}
