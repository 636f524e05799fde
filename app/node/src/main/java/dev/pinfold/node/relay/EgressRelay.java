package dev.pinfold.node.relay;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.link.Link;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Delivers a member's gateway counts to the leader. Batches are idempotent, so the caller repeats
/// one after any failure. Thread-safe.
public final class EgressRelay {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private record Term(Leadership leadership, Consumer<EgressBatch> recorder) {}

  private final String name;
  private final Member member;
  private volatile @Nullable Term leading;

  EgressRelay(String name, Member member) {
    this.name = name;
    this.member = member;
  }

  public void lead(Leadership leadership, Consumer<EgressBatch> recorder) {
    leading = new Term(leadership, recorder);
  }

  /// Returns once the leader has applied the batch.
  /// @throws ProblemException if the batch was not applied, or its outcome is unknown
  public void send(EgressBatch batch) {
    if (!applyHere(batch) && !forward(batch)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.NO_LEADER,
              "this member cannot reach a leader to record gateway egress"));
    }
  }

  private boolean forward(EgressBatch batch) {
    Member.Leader leader = member.leader();
    if (leader == null || leader.name().equals(name)) {
      return false;
    }
    try (Link link = member.open(leader)) {
      link.send(Frame.of(Frame.EGRESS, batch));
      return new Frame(link.receive(TIMEOUT)).kind() == Frame.END;
    }
  }

  void answer(Link link, Frame frame) {
    link.send(
        Frame.of(applyHere(frame.json(EgressBatch.class)) ? Frame.END : Frame.UNTOUCHED, null));
  }

  private boolean applyHere(EgressBatch batch) {
    Term term = leading;
    if (term == null || !term.leadership().enter()) {
      return false;
    }
    try {
      long start = System.nanoTime();
      term.recorder().accept(batch);
      return term.leadership().isCurrent(start);
    } finally {
      term.leadership().leave();
    }
  }
}
