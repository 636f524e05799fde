package dev.pinfold.node.relay;

import dev.pinfold.http.Api;
import dev.pinfold.http.Failure;
import dev.pinfold.http.FailureException;
import dev.pinfold.http.Transport;
import dev.pinfold.node.config.DurationText;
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

/// Finds who answers a request: the leader, here or elsewhere, or this follower where the client
/// allows that.
///
/// Safe for use by many threads.
public final class Relay {

  /// The header by which a client allows an answer that lacks the changes of so long a time.
  private static final String MAX_STALENESS = "Max-Staleness";

  private static final Duration STALENESS_MAX = Duration.ofDays(1);

  /// For so long a request waits for a leader.
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(40);

  /// The APIs of a tenure, by name.
  public record Desk<T extends Tenure>(T tenure, Map<String, Api> apis) {}

  private final String name;
  private final Member member;
  private final Forwarder forwarder;
  private final String operationPrefix =
      Long.toUnsignedString(new SecureRandom().nextLong(), 36) + "-";
  private final AtomicLong operations = new AtomicLong();
  private volatile @Nullable Desk<Leadership> leading;
  private volatile @Nullable Desk<Readership> reading;

  /// @param name of this member
  public Relay(String name, Member member) {
    this.name = name;
    this.member = member;
    this.forwarder = new Forwarder(member);
  }

  public void lead(Desk<Leadership> desk) {
    leading = desk;
  }

  public void read(Desk<Readership> desk) {
    reading = desk;
  }

  /// From now on no request waits long for the leader: agents ask for work for a minute.
  public void stop() {
    forwarder.stop();
  }

  /// Has a request answered that an API of this member has taken.
  ///
  /// @throws FailureException 503 `no_leader` if nothing of it was done, `outcome_unknown` if that
  ///     is not known
  public void relay(Api api, Transport client) {
    Manner manner = Manner.of(api.name(), client.method(), client.rawPath());
    String operation =
        manner == Manner.OPERATION
            ? operationPrefix + Long.toString(operations.incrementAndGet(), 36)
            : null;
    Call call = new Call(api, client, new KeptBody(client), operation);
    Duration staleness = staleness(client);
    if (manner != Manner.FOLLOWER
        || staleness == null
        || follow(call, staleness) != Fate.ANSWERED) {
      persist(call, manner);
    }
  }

  private static @Nullable Duration staleness(Transport client) {
    String text = client.header(MAX_STALENESS);
    Duration staleness = text == null ? null : DurationText.parse(text);
    if (text != null && (staleness == null || staleness.compareTo(STALENESS_MAX) > 0)) {
      throw Failure.of(
              400, "invalid_staleness", MAX_STALENESS + " is a time such as 5s or 2m, up to a day.")
          .with("found", text)
          .raise();
    }
    return staleness;
  }

  private Fate follow(Call call, Duration staleness) {
    Desk<Readership> desk = reading;
    if (desk == null || !desk.tenure().isCurrent(System.nanoTime() - staleness.toNanos())) {
      return Fate.UNTOUCHED;
    }
    // The leader may know a token that is new, and may read what is damaged here.
    return new Attempt(
            call.client(),
            call.body().reader(),
            null,
            desk.tenure(),
            status -> status != 401 && status < 500)
        .run(Objects.requireNonNull(desk.apis().get(call.api().name())));
  }

  private void persist(Call call, Manner manner) {
    long start = System.nanoTime();
    Fate fate = attempt(call, manner);
    if (fate == Fate.ANSWERED) {
      return;
    }
    long deadline = System.nanoTime() + patience(call.client()).toNanos();
    boolean changed = false;
    while (fate != Fate.ANSWERED) {
      changed |= fate == Fate.UNKNOWN && (manner == Manner.ONCE || manner == Manner.OPERATION);
      LockSupport.parkNanos(PAUSE.toNanos());
      long now = System.nanoTime();
      boolean findable =
          manner == Manner.OPERATION && now - start < Operation.RELAYED_KEPT.toNanos() / 2;
      if (now - deadline > 0
          || forwarder.hasStopped()
          || !call.body().isWhole()
          || (changed && !findable)) {
        throw changed
            ? unknown()
            : unavailable(
                "no_leader",
                "No member of the cluster leads that this one reaches. Nothing was changed.");
      }
      fate = attempt(call, manner);
    }
  }

  private static Duration patience(Transport client) {
    Duration given = Api.timeGiven(client);
    return given != null && given.compareTo(PATIENCE) < 0 ? given : PATIENCE;
  }

  static FailureException unknown() {
    return unavailable(
        "outcome_unknown",
        "The leader of the cluster went before it had answered. A change may have been made, or not.");
  }

  private static FailureException unavailable(String code, String message) {
    return Failure.of(503, code, message).header("Retry-After", "1").raise();
  }

  /// What can be tried only once is not spent on a leader that has gone already.
  private Fate attempt(Call call, Manner manner) {
    Desk<Leadership> desk = leading;
    if (desk != null && !desk.tenure().hasEnded()) {
      return manner == Manner.ONCE && !desk.tenure().isCurrent(System.nanoTime())
          ? Fate.UNTOUCHED
          : lead(desk, call.api().name(), call.client(), call.body().reader(), call.operation());
    }
    Member.Leader leader = member.leader();
    return leader == null
            || leader.name().equals(name)
            || (manner == Manner.ONCE && !member.stillLeads(leader))
        ? Fate.UNTOUCHED
        : forwarder.forward(call, leader);
  }

  private static Fate lead(
      Desk<Leadership> desk,
      String api,
      Transport client,
      KeptBody.Reader body,
      @Nullable String operation) {
    long start = System.nanoTime();
    return new Attempt(client, body, operation, desk.tenure(), _ -> desk.tenure().isCurrent(start))
        .run(Objects.requireNonNull(desk.apis().get(api)));
  }

  /// Answers the requests that another member forwards on a link.
  public void answer(Link link) {
    ForwardedRequest request;
    do {
      request = new ForwardedRequest(link, new Frame(link.receive(Forwarder.IDLE)));
      Frame.Request head = request.head();
      Desk<Leadership> desk = leading;
      Api api = desk == null ? null : desk.apis().get(head.api());
      if (desk == null || desk.tenure().term() != head.term()) {
        link.send(Frame.of(Frame.UNTOUCHED, null));
      } else if (api == null || (api.open() && !head.open())) {
        link.send(
            Frame.of(
                Frame.FAILED,
                unlike(api == null ? "does not offer" : "asks for no credentials on")));
      } else if (lead(desk, head.api(), request, request::read, head.operation())
          == Fate.UNTOUCHED) {
        link.send(Frame.of(Frame.UNTOUCHED, null));
      }
    } while (request.ended() && request.head().whole());
  }

  private Failure unlike(String how) {
    return Failure.of(
        503,
        "members_differ",
        "The leader "
            + name
            + " "
            + how
            + " this API: all members need the same APIs and credentials.");
  }
}
