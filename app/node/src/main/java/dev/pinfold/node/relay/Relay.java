package dev.pinfold.node.relay;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Api;
import dev.pinfold.http.ForwardingPolicy;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.http.uploads.PartDirectory;
import dev.pinfold.pins.Operation;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.Readership;
import dev.pinfold.replication.Tenure;
import dev.pinfold.replication.link.Link;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Routes each request to the leader, local or remote, or serves it on this follower if the client
/// allows stale reads.
/// Thread-safe.
public final class Relay {

  /// The header that allows a follower read and sets its maximum staleness.
  private static final String MAX_STALENESS = "Max-Staleness";

  private static final Duration STALENESS_MAX = Duration.ofDays(1);

  /// The maximum time that a request waits for a leader.
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(40);

  /// The APIs of one member role, by name.
  public record Desk<T extends Tenure>(T tenure, Map<String, Api> apis) {}

  private final String name;
  private final Member member;
  private final Forwarder forwarder;
  private final GatewayRelay gateway;
  private final PartRelay parts;
  private final String operationPrefix =
      Long.toUnsignedString(new SecureRandom().nextLong(), 36) + "-";
  private final AtomicLong operations = new AtomicLong();
  private volatile @Nullable Desk<Leadership> leading;
  private volatile @Nullable Desk<Readership> reading;

  /// @param name this member's name
  public Relay(String name, Member member, PartDirectory parts) {
    this.name = name;
    this.member = member;
    this.forwarder = new Forwarder(member);
    this.gateway = new GatewayRelay(name, member);
    this.parts = new PartRelay(name, member, parts);
  }

  public GatewayRelay gateway() {
    return gateway;
  }

  public PartRelay parts() {
    return parts;
  }

  public void lead(Desk<Leadership> desk) {
    leading = desk;
  }

  public void read(Desk<Readership> desk) {
    reading = desk;
  }

  /// Starts the shutdown grace period, so that agents' one-minute long polls do not delay shutdown.
  public void stop() {
    forwarder.stop();
  }

  /// Serves or forwards a request that this member received.
  /// @throws FailureException 503 with `no_leader` if the request had no effect, or with
  ///     `outcome_unknown` if it may have had one
  public void relay(Api api, Transport client, ForwardingPolicy policy) {
    String operation =
        policy == ForwardingPolicy.OPERATION
            ? operationPrefix + Long.toString(operations.incrementAndGet(), 36)
            : null;
    Call call = new Call(api, client, new ReplayableBody(client), operation, false);
    Duration staleness = staleness(client);
    if (policy != ForwardingPolicy.FOLLOWER
        || staleness == null
        || follow(call, staleness) != AttemptResult.ANSWERED) {
      persist(call, policy);
    }
  }

  private static @Nullable Duration staleness(Transport client) {
    String text = client.header(MAX_STALENESS);
    Duration staleness = text == null ? null : DurationText.parse(text);
    if (text != null && (staleness == null || staleness.compareTo(STALENESS_MAX) > 0)) {
      throw Failure.of(
              400,
              ErrorCodes.INVALID_STALENESS,
              MAX_STALENESS + " must be a duration such as 5s or 2m, and at most one day.")
          .with("found", text)
          .raise();
    }
    return staleness;
  }

  private AttemptResult follow(Call call, Duration staleness) {
    Desk<Readership> desk = reading;
    if (desk == null || !desk.tenure().isCurrent(System.nanoTime() - staleness.toNanos())) {
      return AttemptResult.UNTOUCHED;
    }
    // Fall back to the leader on 401 and 5xx: it may know a new token or have undamaged data.
    return new Attempt(
            call.client(),
            call.body().reader(),
            null,
            false,
            desk.tenure(),
            status -> status != 401 && status < 500)
        .run(Objects.requireNonNull(desk.apis().get(call.api().name())));
  }

  private void persist(Call call, ForwardingPolicy policy) {
    long start = System.nanoTime();
    AttemptResult result = attempt(call, policy);
    if (result == AttemptResult.ANSWERED) {
      return;
    }
    long deadline = System.nanoTime() + leaderTimeout(call.client()).toNanos();
    boolean changed = false;
    while (result != AttemptResult.ANSWERED) {
      changed |=
          result == AttemptResult.UNKNOWN
              && (policy == ForwardingPolicy.ONCE || policy == ForwardingPolicy.OPERATION);
      LockSupport.parkNanos(PAUSE.toNanos());
      long now = System.nanoTime();
      boolean findable =
          policy == ForwardingPolicy.OPERATION
              && now - start < Operation.RELAYED_KEPT.toNanos() / 2;
      if (now - deadline > 0
          || forwarder.hasStopped()
          || !call.body().isWhole()
          || (changed && !findable)) {
        throw changed
            ? unknown()
            : unavailable(
                ErrorCodes.NO_LEADER,
                "This member cannot reach a cluster leader. Nothing was changed; retry later.");
      }
      result = attempt(call.resume(), policy);
    }
  }

  private static Duration leaderTimeout(Transport client) {
    Duration given = Api.timeGiven(client);
    return given != null && given.compareTo(LEADER_TIMEOUT) < 0 ? given : LEADER_TIMEOUT;
  }

  static FailureException unknown() {
    return unavailable(
        ErrorCodes.OUTCOME_UNKNOWN,
        "The cluster leader was lost before it responded. The change may or may not have been"
            + " applied.");
  }

  private static FailureException unavailable(String code, String message) {
    return Failure.of(503, code, message).header("Retry-After", "1").raise();
  }

  /// Runs one attempt. For a request that cannot be retried, first confirms that the leader is
  /// current.
  private AttemptResult attempt(Call call, ForwardingPolicy policy) {
    Desk<Leadership> desk = leading;
    if (desk != null && !desk.tenure().hasEnded()) {
      return policy == ForwardingPolicy.ONCE && !desk.tenure().isCurrent(System.nanoTime())
          ? AttemptResult.UNTOUCHED
          : lead(
              desk,
              call.api().name(),
              call.client(),
              call.body().reader(),
              call.operation(),
              call.resumed());
    }
    Member.Leader leader = member.leader();
    return leader == null
            || leader.name().equals(name)
            || (policy == ForwardingPolicy.ONCE && !member.stillLeads(leader))
        ? AttemptResult.UNTOUCHED
        : forwarder.forward(call, leader);
  }

  private static AttemptResult lead(
      Desk<Leadership> desk,
      String api,
      Transport client,
      ReplayableBody.Reader body,
      @Nullable String operation,
      boolean resumed) {
    long start = System.nanoTime();
    return new Attempt(
            client, body, operation, resumed, desk.tenure(), _ -> desk.tenure().isCurrent(start))
        .run(Objects.requireNonNull(desk.apis().get(api)));
  }

  /// Serves the requests that another member forwards over a link.
  public void answer(Link link) {
    ForwardedRequest request;
    do {
      Frame first = new Frame(link.receive(Forwarder.IDLE));
      if (first.kind() == Frame.EGRESS || first.kind() == Frame.DAMAGE) {
        gateway.answer(link, first);
        return;
      }
      if (first.kind() == Frame.UPLOAD_PART) {
        parts.answer(link, first);
        return;
      }
      request = new ForwardedRequest(link, first);
      Frame.Request head = request.head();
      Desk<Leadership> desk = leading;
      Api api = desk == null ? null : desk.apis().get(head.api());
      if (desk == null || desk.tenure().term() != head.term()) {
        link.send(Frame.of(Frame.UNTOUCHED, null));
      } else if (api == null || (api.open() && !head.open())) {
        link.send(
            Frame.of(
                Frame.FAILED,
                unlike(api == null ? "does not serve" : "requires no authentication on")));
      } else if (lead(desk, head.api(), request, request::read, head.operation(), false)
          == AttemptResult.UNTOUCHED) {
        link.send(Frame.of(Frame.UNTOUCHED, null));
      }
    } while (request.ended() && request.head().whole());
  }

  private Failure unlike(String how) {
    return Failure.of(
        503,
        ErrorCodes.MEMBERS_DIFFER,
        "The leader "
            + name
            + " "
            + how
            + " this API. Configure the same APIs and credentials on all members.");
  }
}
