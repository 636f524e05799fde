package dev.pinfold.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counts what a leader sends to a follower that is behind.
@Tag("members")
class SlowFollowerTest extends OnCluster {

  private static final int WRITES = 300;

  private final LongAdder heartbeats = new LongAdder();
  private final LongAdder entries = new LongAdder();

  private void countRequestsTo(String member) {
    CodeInjectionForTesting.put(
        GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
        (_, _, arguments) -> {
          if (arguments[0] instanceof AppendEntriesRequestProto request
              && Report.nameOf(request.getServerRequest().getReplyId().toStringUtf8())
                  .equals(member)) {
            heartbeats.add(request.getEntriesCount() == 0 ? 1 : 0);
            entries.add(request.getEntriesCount());
          }
          return true;
        });
  }

  @AfterEach
  void stopCounting() {
    CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
  }

  @Test
  void heartbeatsArePeriodic() {
    cluster.startAll();
    String follower = cluster.followers().getFirst();
    long start = System.nanoTime();
    countRequestsTo(follower);
    cluster.cut(follower);
    put(0, WRITES);
    cluster.heal();
    assertAllHave(WRITES);
    // A slower machine only raises the limit. Ratis sends up to four per election timeout.
    long limit = 10 + 5 * (System.nanoTime() - start) / cluster.election.toNanos();
    assertTrue(heartbeats.sum() <= limit, heartbeats + " heartbeats; the limit is " + limit);
  }

  @Test
  void entriesAreNotSentAgainAndAgain() throws InterruptedException {
    cluster.startAll();
    String follower = cluster.followers().getFirst();
    cluster.network.slow(follower);
    cluster.stop(follower);
    put(0, WRITES / 4);
    countRequestsTo(follower);
    cluster.start(follower);
    for (int i = WRITES / 4; i < WRITES; i++) {
      if (cluster.report(follower).progress() == null) {
        // Requests are lost until the follower's Raft server is running.
        entries.reset();
      }
      put(i, i + 1);
      Thread.sleep(30);
    }
    assertAllHave(WRITES);
    assertTrue(entries.sum() <= 2 * WRITES, entries + " entries for " + WRITES + " writes");
  }
}
