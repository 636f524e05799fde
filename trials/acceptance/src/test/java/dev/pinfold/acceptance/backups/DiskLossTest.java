package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server is killed and loses its disk, again and again, while pins come and some
/// go. It brings itself back each time, with all up to a moment and nothing beyond.
///
/// It prints how much was lost. `-Dloss.rounds=30 -Dpinfold.optimized` makes it longer.
@Tag("backups")
@Tag("soak")
class DiskLossTest {

  private static final int ROUNDS = Integer.getInteger("loss.rounds", Scale.of(2, 5));
  private static final int PER_SECOND = Scale.of(400, 2_000);
  private static final int CLIENTS = 4;
  private static final int BATCH = 25;

  @TempDir Path directory;

  /// A request, with the times between which it was committed, in milliseconds since 1970.
  private record Asked(List<String> cids, boolean pin, long sent, long answered) {}

  /// The life of a server.
  ///
  /// @param before what it began with
  /// @param middle a moment in it that was archived
  private record Life(Set<String> before, List<Asked> asked, long middle) {

    void assertState(long moment, Set<String> found) {
      Set<String> expected = new HashSet<>(before);
      for (Asked one : asked) {
        if (one.sent > moment) {
          continue;
        }
        for (String cid : one.cids) {
          // What was under way may be either.
          if (one.answered < moment ? one.pin : found.contains(cid)) {
            expected.add(cid);
          } else {
            expected.remove(cid);
          }
        }
      }
      assertTrue(
          expected.equals(found), expected.size() + " pins expected, " + found.size() + " found");
    }
  }

  @Test
  void everythingComesBackUpToTheLastSeconds() throws Exception {
    Random random = new Random(1);
    String archive = directory.resolve("archive").toString();
    List<Life> lives = new ArrayList<>();
    try (ServerProcess server =
        ServerProcess.start(
            "disk-loss",
            directory.resolve("data"),
            "--set=backup.to=" + archive,
            "--set=backup.restore-if-empty=true",
            "--set=backup.lease=3s",
            "--set=backup.base-every=" + Scale.of(10, 25) + "s")) {
      Backup backup = new Backup(server);
      backup.awaitComplete();
      Set<String> there = Set.of();
      for (int round = 0; round < ROUNDS; round++) {
        List<Asked> asked = Collections.synchronizedList(new ArrayList<>());
        long begun = System.currentTimeMillis();
        long middle;
        long killed;
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
          List<Future<Integer>> running = new ArrayList<>();
          for (int i = 0; i < CLIENTS; i++) {
            String name = round + " " + i;
            running.add(clients.submit(() -> ask(server.admin(), name, asked)));
          }
          try {
            Thread.sleep(3_000);
            middle = System.currentTimeMillis();
            backup.awaitComplete();
            Thread.sleep(random.nextInt(2_000, 6_000));
            killed = System.currentTimeMillis();
          } finally {
            backup.loseMachine();
          }
          for (Future<Integer> client : running) {
            assertTrue(client.get() > 0);
          }
        }
        server.restart();
        long moment =
            Instant.parse(server.admin().get("/v1/backup").json().at("/restored/moment").asText())
                .toEpochMilli();
        lives.add(new Life(there, asked, middle));
        there = wanted(server);
        lives.getLast().assertState(Math.max(moment, middle), there);
        System.out.printf(
            "round %d: %d pins/s, the last %d ms lost, %d pins%n",
            round,
            asked.stream().filter(Asked::pin).count() * BATCH * 1_000 / (killed - begun),
            killed - moment,
            there.size());
      }
      backup.awaitComplete();
      backup.run("verify").orFail();
    }
    for (Life life :
        IntStream.of(0, ROUNDS / 2, ROUNDS - 1).distinct().mapToObj(lives::get).toList()) {
      Path data = Files.createTempDirectory(directory, "past");
      PinfoldCommand.run(
              "restore",
              "--from",
              archive,
              "--to",
              Instant.ofEpochMilli(life.middle).toString(),
              data.toString())
          .orFail();
      try (ServerProcess past = ServerProcess.start("disk-loss-past", data)) {
        life.assertState(life.middle, wanted(past));
      }
    }
  }

  private static Set<String> wanted(ServerProcess server) throws Exception {
    Set<String> cids = new HashSet<>();
    server.admin().stream("/v1/export", pin -> cids.add(pin.path("cid").asText()));
    return cids;
  }

  /// Pins at its rate, and unpins every tenth batch, until the server is gone.
  ///
  /// @return how many batches were pinned
  private static int ask(Http api, String name, List<Asked> asked) throws InterruptedException {
    long begun = System.currentTimeMillis();
    for (int batch = 0; ; batch++) {
      Thread.sleep(
          Math.max(
              0,
              begun + 1_000L * batch * BATCH * CLIENTS / PER_SECOND - System.currentTimeMillis()));
      if (!send(api, name + " " + batch, true, asked)
          || (batch % 10 == 9 && !send(api, name + " " + (batch - 9), false, asked))) {
        return batch;
      }
    }
  }

  private static boolean send(Http api, String name, boolean pin, List<Asked> asked)
      throws InterruptedException {
    List<String> cids = IntStream.range(0, BATCH).mapToObj(i -> Cids.of(name + " " + i)).toList();
    String lines = cids.stream().map("{\"cid\":\"%s\"}\n"::formatted).collect(Collectors.joining());
    long sent = System.currentTimeMillis();
    try {
      Http.Answer answer =
          api.post("/v1/owners/cluster/bulk/" + (pin ? "pin" : "unpin"), lines).expect(200);
      assertFalse(answer.body().contains("\"error\""), answer::toString);
      asked.add(new Asked(cids, pin, sent, System.currentTimeMillis()));
      return true;
    } catch (IOException _) {
      asked.add(new Asked(cids, pin, sent, Long.MAX_VALUE));
      return false;
    }
  }
}
