package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.Counter;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.agent.session.ServerOutageLog;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.ProblemException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;

/// Sends acknowledgements in batches and retries while the server is unavailable. Queues the action
/// that the server returns for a stale acknowledgement.
final class Acknowledger {

  private static final Logger LOG = System.getLogger(Acknowledger.class.getName());

  private final AgentOptions options;
  private final Coordinator coordinator;
  private final WorkTable table;
  private final Outbox outbox;
  private final WorkFetcher fetcher;

  private final Backoff backoff;
  private final ServerOutageLog server;
  private final Counter.Board counters;
  private final int batch;

  Acknowledger(
      AgentOptions options,
      Coordinator coordinator,
      WorkTable table,
      Outbox outbox,
      WorkFetcher fetcher,
      Backoff backoff,
      ServerOutageLog server,
      Counter.Board counters) {
    this.options = options;
    this.coordinator = coordinator;
    this.table = table;
    this.outbox = outbox;
    this.fetcher = fetcher;

    this.backoff = backoff;
    this.server = server;
    this.counters = counters;
    this.batch = options.limits().batch();
  }

  void run() throws InterruptedException {
    int alone = 0;
    while (true) {
      outbox.awaitAny();
      // Waits for more results only if they are about to come.
      if (alone == 0 && outbox.size() < batch) {
        table.awaitLull(options.times().gather());
      }
      List<Acknowledgement> taken = outbox.take(alone > 0 ? 1 : batch);

      try {
        List<Acknowledgement.Answer> answers = coordinator.acknowledge(options.peer(), taken);
        server.answered(ServerOutageLog.Call.ACKS);
        backoff.reset();
        outbox.done();
        counters.add(Counter.ACKNOWLEDGED, taken.size());
        answers.forEach(this::obey);
        alone = Math.max(0, alone - 1);
      } catch (RuntimeException e) {
        if (!refused(e)) {
          server.failed(ServerOutageLog.Call.ACKS, e);
          outbox.putBack();
          Thread.sleep(backoff.next());
        } else if (taken.size() > 1) {
          // One entry is invalid. Sending them individually identifies it.
          outbox.putBack();
          alone = taken.size();
        } else {
          outbox.done();
          counters.count(Counter.DROPPED);
          LOG.log(
              Level.WARNING,
              "dropping an acknowledgement that the server rejected: " + taken.getFirst(),
              e);
          alone = Math.max(0, alone - 1);
        }
      }
    }
  }

  /// Returns whether the server would reject the same request again.
  private static boolean refused(RuntimeException failure) {
    if (!(failure instanceof ProblemException problem)) {
      return false;
    }
    return switch (problem.problem().kind()) {
      case INVALID, LIMIT -> true;
      case NOT_FOUND, CONFLICT, BUSY, UNAVAILABLE, CORRUPT, CANCELLED, INTERNAL -> false;
    };
  }

  private void obey(Acknowledgement.Answer answer) {
    switch (answer) {
      case Acknowledgement.Answer.Accepted _ -> {}
      case Acknowledgement.Answer.Stale stale -> {
        counters.count(Counter.STALE);
        if (stale.now() == Acknowledgement.Now.UNPIN) {
          fetcher.offerCurrent(WorkItem.unpin(stale.cid(), stale.epoch()));
        }
      }
    }
  }
}
