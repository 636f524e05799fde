package dev.pinfold.node.relay;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.hosts.ReadFailure;
import dev.pinfold.pins.service.Services;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.link.Link;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Delivers a member's gateway counts and reports of damage to the leader. Both are idempotent, so
/// the caller repeats them after any failure. Thread-safe.
public final class GatewayRelay {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private record Term(Leadership leadership, Services services) {}

  private final String name;
  private final Member member;
  private volatile @Nullable Term leading;

  GatewayRelay(String name, Member member) {
    this.name = name;
    this.member = member;
  }

  public void lead(Leadership leadership, Services services) {
    leading = new Term(leadership, services);
  }

  /// Returns once the leader has applied the batch.
  /// @throws ProblemException if the batch was not applied, or its outcome is unknown
  public void send(EgressBatch batch) {
    send(Frame.EGRESS, batch, recording(batch));
  }

  /// Returns once the leader has requested the check.
  /// @throws ProblemException if the report was not applied, or its outcome is unknown
  public void send(ReadFailure failure) {
    send(Frame.DAMAGE, failure, checking(failure));
  }

  private static Consumer<Services> recording(EgressBatch batch) {
    return services -> new EgressRecorder(services).accept(batch);
  }

  private static Consumer<Services> checking(ReadFailure failure) {
    return services -> services.recovery().check(failure);
  }

  private void send(byte kind, Object message, Consumer<Services> action) {
    if (!applyHere(action) && !forward(kind, message)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.NO_LEADER,
              "this member cannot reach a leader to record gateway egress or damage"));
    }
  }

  private boolean forward(byte kind, Object message) {
    Member.Leader leader = member.leader();
    if (leader == null || leader.name().equals(name)) {
      return false;
    }
    try (Link link = member.open(leader)) {
      link.send(Frame.of(kind, message));
      return new Frame(link.receive(TIMEOUT)).kind() == Frame.END;
    }
  }

  void answer(Link link, Frame frame) {
    Consumer<Services> action =
        frame.kind() == Frame.EGRESS
            ? recording(frame.json(EgressBatch.class))
            : checking(frame.json(ReadFailure.class));
    link.send(Frame.of(applyHere(action) ? Frame.END : Frame.UNTOUCHED, null));
  }

  private boolean applyHere(Consumer<Services> action) {
    Term term = leading;
    if (term == null || !term.leadership().enter()) {
      return false;
    }
    try {
      long start = System.nanoTime();
      action.accept(term.services());
      return term.leadership().isCurrent(start);
    } finally {
      term.leadership().leave();
    }
  }
}
