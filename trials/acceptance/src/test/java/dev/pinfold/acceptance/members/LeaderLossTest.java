package dev.pinfold.acceptance.members;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Machines;
import dev.pinfold.acceptance.fixtures.MemberClients;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The leader is killed, paused or cut off, again and again, and clients of the others notice
/// nothing but a pause.
///
/// `-Dmembers.rounds=300` for more rounds, `-Dmembers.data=DIR` to begin with a copy of a single
/// server's data.
@Tag("members")
@Tag("soak")
@Tag("alone")
class LeaderLossTest {

  private static final int ROUNDS = Integer.getInteger("members.rounds", Scale.of(3, 12));

  private enum Loss {
    KILLED,
    PAUSED,
    CUT_OFF
  }

  @Test
  void losesNothingAndDoesNothingTwice(@TempDir Path directory) throws Exception {
    try (Machines machines = new Machines(directory)) {
      String data = System.getProperty("members.data");
      if (data != null) {
        Programs.run(new ProcessBuilder("cp", "-r", data, machines.data(1).toString())).orFail();
      }
      machines.start("leader-loss", "replicated.log-max=16MiB");
      long[] pauses = new long[ROUNDS];
      try (MemberClients clients = new MemberClients(machines)) {
        for (int round = 0; round < ROUNDS; round++) {
          Loss loss = Loss.values()[round % 3];
          machines.slow(round / 4 % Machines.COUNT, round % 4 == 2);
          pauses[round] = lose(loss, machines, clients);
          System.out.printf("round %d, %s: %d ms%n", round + 1, loss, pauses[round]);
          clients.check();
        }
        Arrays.sort(pauses);
        System.out.printf(
            "%d answers; until the next change: median %d, p95 %d, longest %d ms%n",
            clients.finish(),
            pauses[ROUNDS / 2],
            pauses[Math.ceilDiv(ROUNDS * 95, 100) - 1],
            pauses[ROUNDS - 1]);
      }
      machines.compare();
    }
  }

  /// Returns the milliseconds until a change is acknowledged again.
  private static long lose(Loss loss, Machines machines, MemberClients clients) throws Exception {
    int leader = machines.awaitWhole();
    ServerProcess server = machines.server(leader);
    clients.toggleTrouble(leader);
    long start = System.nanoTime();
    switch (loss) {
      case KILLED -> server.kill();
      case PAUSED -> server.pause();
      case CUT_OFF -> machines.cut(leader);
    }
    clients.pin(leader + 1);
    long pause = (System.nanoTime() - start) / 1_000_000;
    if (loss == Loss.KILLED) {
      server.restart();
    }
    // The old leader has this question before it hears of the new one.
    FutureTask<Void> old = new FutureTask<>(() -> clients.read(leader));
    Thread.startVirtualThread(old);
    Thread.sleep(50);
    if (loss == Loss.PAUSED) {
      server.resume();
    } else if (loss == Loss.CUT_OFF) {
      machines.mend(leader);
    }
    try {
      old.get();
    } catch (ExecutionException e) {
      assertTrue(e.getCause() instanceof IOException, () -> "it may refuse, but not err: " + e);
    }
    machines.awaitWhole();
    clients.toggleTrouble(leader);
    return pause;
  }
}
