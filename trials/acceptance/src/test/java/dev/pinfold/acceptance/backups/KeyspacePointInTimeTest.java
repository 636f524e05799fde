package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.ExportJob;
import dev.pinfold.backup.targets.DirectoryTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two servers back up a keyspace under load, and one is killed. The clients' own ledger decides
/// what a restore to a chosen second must contain.
@Tag("backups")
@Tag("scylladb")
class KeyspacePointInTimeTest {
  private static final String RUN = "pitr_" + ProcessHandle.current().pid();
  private static final String PART = "writing a part of the keyspace backup";

  /// A change took effect in this period. It is open-ended if no response arrived.
  private static final class Period {
    Instant sent = Instant.MAX;
    Instant acknowledged = Instant.MAX;

    <T> T measure(Callable<T> request) throws Exception {
      sent = Instant.now();
      T response = request.call();
      acknowledged = Instant.now();
      return response;
    }
  }

  /// The life of a pin request or a token.
  private record Life(Period created, Period removed) {
    Life() {
      this(new Period(), new Period());
    }

    void check(String what, boolean restored, Instant at) {
      if (created.acknowledged.isBefore(at) && removed.sent.isAfter(at)) {
        assertTrue(restored, what + " is missing at " + at);
      } else if (created.sent.isAfter(at) || removed.acknowledged.isBefore(at)) {
        assertFalse(restored, what + " must not exist at " + at);
      }
    }

    /// A restore also applies the revocations that the archive has after the chosen time.
    void checkToken(String what, boolean accepted, Instant at) {
      if (removed.sent.equals(Instant.MAX)) {
        check(what, accepted, at);
      } else if (!removed.acknowledged.equals(Instant.MAX)) {
        assertFalse(accepted, what + " works, although it was revoked at " + removed.acknowledged);
      }
    }
  }

  /// An owner that creates and removes requests and tokens. All owners use the same CIDs.
  private static final class Customer {
    final String name;
    final ServerProcess server;
    final Map<String, Life> requests = new HashMap<>();
    final Map<String, Life> tokens = new HashMap<>();
    volatile boolean stopping;

    Customer(String name, ServerProcess server) {
      this.name = name;
      this.server = server;
    }

    Void run() throws Exception {
      Http api = server.pinning(server.newOwner(name));
      Deque<Callable<?>> removals = new ArrayDeque<>();
      for (int i = 0; !stopping; i++) {
        Life life = new Life();
        if (i % 5 == 4) {
          JsonNode token =
              life.created()
                  .measure(() ->
                      server
                          .admin()
                          .post("/v1/owners/" + name + "/tokens", "{}")
                          .expect(201)
                          .json());
          tokens.put(token.path("token").asText(), life);
          removals.add(() ->
              life.removed()
                  .measure(() ->
                      server
                          .admin()
                          .delete("/v1/tokens/" + token.findPath("id").asText())
                          .expect(204)));
        } else {
          requests.put(name + i, life);
          String body =
              "{\"cid\": \"%s\", \"name\": \"%s\"}".formatted(Cids.of("pin " + i), name + i);
          String id =
              life.created()
                  .measure(() -> api.post("/pins", body).expect(202))
                  .json()
                  .path("requestid")
                  .asText();
          removals.add(() -> life.removed().measure(() -> api.delete("/pins/" + id).expect(202)));
        }
        if (i % 2 == 1) {
          // Some live for a moment, and others across a full backup.
          (i % 4 == 1 ? removals.removeLast() : removals.removeFirst()).call();
        }
        Thread.sleep(400);
      }
      return null;
    }

    void check(ServerProcess restored, Instant at, Instant start) throws Exception {
      Set<String> names = new HashSet<>();
      restored
          .admin()
          .get("/v1/pins?limit=1000&owner=" + name)
          .expect(200)
          .json()
          .path("pins")
          .forEach(pin -> names.add(pin.path("name").asText()));
      assertFalse(names.isEmpty());
      assertTrue(requests.keySet().containsAll(names), names::toString);
      requests.forEach((request, life) -> life.check(request, names.contains(request), at));
      for (Map.Entry<String, Life> token : tokens.entrySet()) {
        token
            .getValue()
            .checkToken(
                "a token of " + name,
                restored.pinning(token.getKey()).get("/pins").status() == 200,
                at);
      }
      checkBill(restored, names, at, start);
    }

    /// Restored requests are billed until now, and the others until their removal.
    private void checkBill(ServerProcess restored, Set<String> names, Instant at, Instant start)
        throws Exception {
      Period asked = new Period();
      String path =
          "/v1/usage?owner=" + name + "&from=" + LocalDate.ofInstant(start, ZoneOffset.UTC);
      double billed =
          3_600
              * asked
                  .measure(() -> restored.admin().get(path))
                  .expect(200)
                  .json()
                  .at("/owners/0/pin_hours")
                  .asDouble();
      // The bill is rounded, and a change in flight during the backup can shift by a second.
      long least = -4;
      long most = 4;
      for (Map.Entry<String, Life> request : requests.entrySet()) {
        Period from = request.getValue().created();
        boolean alive = names.contains(request.getKey());
        Period to = alive ? asked : request.getValue().removed();
        Instant limit = alive ? Instant.MAX : at;
        least += Math.max(0, second(to.sent, limit) - second(from.acknowledged, at));
        most += second(to.acknowledged, limit) - second(from.sent, at);
      }
      assertTrue(
          least <= billed && billed <= most,
          name + " has " + billed + " pin-seconds instead of " + least + " to " + most);
    }

    private static long second(Instant time, Instant limit) {
      return Math.min(time.getEpochSecond(), limit.getEpochSecond());
    }
  }

  @TempDir Path directory;

  private ServerProcess serve(String name, int peers) throws Exception {
    return ServerProcess.start(
        "pitr-" + name,
        directory.resolve(name),
        OnCql.options(
            peers,
            RUN,
            "--store=cql",
            "--set=backup.to=" + directory.resolve("archive"),
            "--set=backup.lease=6s",
            "--set=backup.base-every=8s",
            "--set=backup.verify-every=0s"));
  }

  private static Instant nextSecond() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
  }

  @Test
  void restore_serverKilledDuringTheBackup_matchesTheLedgerAtTheChosenSecond() throws Exception {
    Instant start = Instant.now();
    List<Customer> customers;
    Instant duringOutage;
    Instant afterBackup;
    try (Archive archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerProcess one = serve("one", 0);
        ServerProcess two = serve("two", 2)) {
      customers =
          List.of(new Customer("alice", one), new Customer("bob", two), new Customer("carol", two));
      List<Future<Void>> loads =
          customers.stream().map(customer -> threads.submit(customer::run)).toList();
      Instant loaded = Instant.now();
      Await.until(
          "a backup has run under load",
          () -> Export.list(archive).stream().anyMatch(export -> export.began().isAfter(loaded)));
      int logged = one.log().length();
      Await.until("the first server writes a part", () -> one.log().indexOf(PART, logged) >= 0);
      assertTrue(loads.stream().noneMatch(Future::isDone), loads::toString);
      one.kill();
      Instant killed = Instant.now();
      duringOutage = nextSecond().plusSeconds(3);
      ExportJob.Plan interrupted = ExportJob.plan(archive);
      Export resumed =
          Await.until(
              "the other server has finished the backup",
              () -> Export.list(archive).getLast(),
              export -> export.ended().isAfter(killed));
      assertEquals(interrupted.began(), resumed.began());

      afterBackup = nextSecond();
      Thread.sleep(3_000);
      customers.forEach(customer -> customer.stopping = true);
      assertInstanceOf(
          IOException.class, assertThrows(ExecutionException.class, loads.get(0)::get).getCause());
      loads.get(1).get();
      loads.get(2).get();
      new Backup(two).awaitComplete();
    }
    List<String> keyspace = new ArrayList<>(OnCql.where(RUN + "_restored"));
    keyspace.add("--store=cql");
    for (Instant at : List.of(afterBackup, duringOutage)) {
      try (ServerProcess restored = restore(at, at.equals(afterBackup) ? keyspace : List.of())) {
        for (Customer customer : customers) {
          customer.check(restored, at, start);
        }
      }
    }
  }

  private static Programs.Ended run(List<String> command) throws Exception {
    return PinfoldCommand.run(command.toArray(String[]::new)).orFail();
  }

  /// Runs three shares. One is killed while it waits for the others, and is then repeated.
  private List<Programs.Ended> runInShares(List<String> command) throws Exception {
    List<List<String>> shares =
        Stream.of("1/3", "2/3", "3/3")
            .map(share -> Stream.concat(command.stream(), Stream.of("--share=" + share)).toList())
            .toList();
    String[] beyondTheEnd =
        shares.getFirst().stream()
            .map(word -> word.startsWith("--to=") ? "--to=2100-01-01T00:00:00Z" : word)
            .toArray(String[]::new);
    Programs.Ended refused = PinfoldCommand.run(beyondTheEnd);
    assertTrue(refused.toString().contains("the backup ends before that time"), refused::toString);
    Path log = directory.resolve("killed.log");
    Process killed =
        PinfoldCommand.of(shares.get(1))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Await.until(
          "the share waits",
          () -> Files.readString(log),
          text -> text.contains("waiting for the shares") || !killed.isAlive());
      assertTrue(killed.isAlive(), Files.readString(log));
    } finally {
      killed.destroyForcibly().waitFor();
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Programs.Ended> results = new ArrayList<>();
      for (Future<Programs.Ended> result :
          shares.stream().map(share -> threads.submit(() -> run(share))).toList()) {
        results.add(result.get());
      }
      return results;
    }
  }

  private ServerProcess restore(Instant at, List<String> store) throws Exception {
    Path data = directory.resolve("restored-" + store.size());
    List<String> command =
        new ArrayList<>(
            List.of(
                "restore",
                "--from=" + directory.resolve("archive"),
                "--to=" + at,
                "--set=data=" + data,
                "--check",
                "--json"));
    command.addAll(store);
    for (Programs.Ended ended : store.isEmpty() ? List.of(run(command)) : runInShares(command)) {
      assertTrue(ended.output().contains("\"moment\":\"" + at + "\""), ended::toString);
    }

    return ServerProcess.start("pitr-restored", data, store.toArray(String[]::new));
  }
}
