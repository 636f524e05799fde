package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.testkit.history.Call;
import dev.pinfold.pins.testkit.history.RandomClient;
import dev.pinfold.pins.testkit.history.Recorder;
import dev.pinfold.replication.TestCluster;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that pin histories stay linearizable when failovers interrupt calls.
@Tag("members")
@Tag("soak")
class ReplicatedLinearizabilityTest {

  private static final int CLIENTS = 5;

  @Test
  void whileLeadersAreStoppedAndCutOff(@TempDir Path directory) throws IOException {
    PinRules rules = new PinRules(ContractSection.RETRIES);
    Recorder recorder = new Recorder();
    try (TestCluster cluster = new TestCluster(directory)) {
      cluster.startAll().delay(Duration.ofMillis(2));
      PinStore store =
          new TroubledLeader<>(
                  cluster,
                  PinStore.class,
                  database ->
                      new DocumentPinStore(
                          database, rules, new SettableClock(ContractSection.START)))
              .once();
      for (int round = 0; round < Scale.of(4, 10); round++) {
        round(round, cluster, store, recorder);
      }
      Invariants.check(store);
      cluster.assertSame();
    }
    recorder.assertLinearizable(rules, ContractSection.START);
    assertTrue(
        recorder.calls().stream()
            .anyMatch(
                call ->
                    call instanceof Call.Change change
                        && change.outcome() instanceof Outcome.Unknown));
  }

  private static void round(int round, TestCluster cluster, PinStore store, Recorder recorder) {
    List<Cid> cids = IntStream.range(0, 3).mapToObj(i -> Samples.v1(3 * round + i)).toList();
    long some = recorder.done() + 20;
    Crowd.run(
        CLIENTS + 1,
        i -> {
          if (i == CLIENTS) {
            cluster.await("some are done", () -> recorder.done() > some);
            cluster.depose(round % 2 == 0);
          } else {
            int number = round * CLIENTS + i;
            RandomClient client = new RandomClient(number, number, cids, ContractSection.START);
            IntStream.range(0, 60)
                .forEach(_ -> TestCluster.ifLeading(() -> client.ask(store, recorder)));
          }
          return i;
        });
  }
}
