package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.PinIntent;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.work.AcknowledgementBatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AcknowledgementBatcherTest {

  private final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
  private final Semaphore entered = new Semaphore(0);
  private final Semaphore mayReturn = new Semaphore(0);
  private final AcknowledgementBatcher batcher =
      new AcknowledgementBatcher(this::echoEpochs, Duration.ZERO);

  private List<Outcome> echoEpochs(List<Submission> batch) {
    batchSizes.add(batch.size());
    entered.release();
    mayReturn.acquireUninterruptibly();
    return batch.stream()
        .map(submission -> outcome(((Command.Acknowledge) submission.command()).epoch()))
        .toList();
  }

  private static Outcome outcome(long epoch) {
    return new Outcome.Stale(PinIntent.HELD, epoch);
  }

  private static List<Submission> reports(long from, long to) {
    return LongStream.range(from, to)
        .mapToObj(
            epoch ->
                Submission.of(
                    new Command.Acknowledge(
                        Stage.cid(1), "a", epoch, Command.Observation.PINNED, "", 0)))
        .toList();
  }

  /// Starts a request, and returns when it has joined a batch.
  private FutureTask<List<Outcome>> request(long from, long to) throws InterruptedException {
    List<Submission> reports = reports(from, to);
    FutureTask<List<Outcome>> response = new FutureTask<>(() -> batcher.apply(reports));
    Thread thread = Thread.ofPlatform().start(response);
    while (thread.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
    return response;
  }

  @Test
  void requestsThatArriveDuringAWriteShareTheNextBatchUpToItsLimit() throws Exception {
    FutureTask<List<Outcome>> first = request(0, 1);
    entered.acquire();
    FutureTask<List<Outcome>> second = request(1, 3);
    FutureTask<List<Outcome>> third = request(3, 4);
    FutureTask<List<Outcome>> large = request(0, PinStore.BATCH_MAX);
    assertFalse(first.isDone(), "there is no response before the write has returned");

    mayReturn.release(4);
    assertEquals(List.of(outcome(0)), first.get());
    assertEquals(List.of(outcome(1), outcome(2)), second.get());
    assertEquals(List.of(outcome(3)), third.get());
    assertEquals(PinStore.BATCH_MAX, large.get().size());
    assertEquals(List.of(1, 3, PinStore.BATCH_MAX), batchSizes.stream().sorted().toList());
  }

  @Test
  void aFailureReachesTheRequestsOfItsBatchOnly() {
    Problem problem = Problem.of(Problem.Kind.UNAVAILABLE, "store_unavailable", "no quorum");
    AcknowledgementBatcher failingOnce =
        new AcknowledgementBatcher(
            batch -> {
              if (batch.size() == 2) {
                throw new ProblemException(problem);
              }
              return List.of(outcome(7));
            },
            Duration.ZERO);
    assertEquals(
        problem,
        assertThrows(ProblemException.class, () -> failingOnce.apply(reports(0, 2))).problem());
    assertEquals(List.of(outcome(7)), failingOnce.apply(reports(0, 1)));
  }
}
