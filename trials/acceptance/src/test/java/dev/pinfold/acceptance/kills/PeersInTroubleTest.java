package dev.pinfold.acceptance.kills;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Scale;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// IPFS daemons and their agents are killed, restarted and removed, and the server with them, while
/// clients pin and unpin. When all are back, each pin has the copies that it should have.
///
/// `-Dtrouble.minutes=30 -Dtrouble.rate=200` makes it longer.
@Tag("kills")
@Tag("soak")
class PeersInTroubleTest {

  private static final int PEERS = 5;

  /// Restarts overlap with the next faults, so one peer is spared: a pin request needs a live peer.
  private static final int FAULTY_PEERS = PEERS - 1;

  private static final int CIDS = Scale.of(80, 240);
  private static final int KINDS_OF_FAULT = 6;
  private static final Duration LENGTH =
      Duration.ofMinutes(Integer.getInteger("trouble.minutes", Scale.of(0, 1)));
  private static final int PER_SECOND = Integer.getInteger("trouble.rate", Scale.of(20, 50));
  private static final long SEED = Long.getLong("trouble.seed", 1);

  /// The longest time that something is away: longer than it takes until others take over.
  private static final int AWAY_MILLIS = 15_000;

  @TempDir Path directory;

  private final List<IpfsHost> hosts = new ArrayList<>();
  private final Set<IpfsHost> removed = new HashSet<>();
  private final Map<String, Integer> troubles = new TreeMap<>();

  @Test
  void eachPinHasItsCopiesInTheEnd() throws Exception {
    try (ServerProcess server =
        ServerProcess.start(
            "trouble",
            directory.resolve("data"),
            "--set",
            "heartbeat=2s",
            "--set",
            "reallocate-after=6s",
            "--set",
            "retry.first=1s",
            "--set",
            "retry.longest=5s")) {
      for (int i = 0; i < PEERS; i++) {
        hosts.add(IpfsHost.start("trouble-" + i));
      }
      List<String> cids = new ArrayList<>();
      for (int i = 0; i < CIDS; i++) {
        String cid = "";
        for (IpfsHost host : hosts) {
          cid = host.add(("in trouble " + i).getBytes(StandardCharsets.UTF_8));
        }
        cids.add(cid);
      }
      for (IpfsHost host : hosts) {
        host.join(server, "--stall", "10");
      }
      Customers customers = new Customers(server.cluster(), cids, PER_SECOND, PEERS);
      try (customers) {
        makeTrouble(server, customers);
        System.out.printf(
            "%s: %d requests answered, %.0f/s%n", troubles, customers.answered(), customers.rate());
      }
      Map<String, Integer> expected = customers.copies();
      Pinset pinset = Pinset.of(server);
      Await.until("each pin has its copies", pinset::copies, expected::equals);
      pinset.awaitSettled();
      assertEquals(expected, pinset.copies());
      for (IpfsHost host : hosts) {
        Await.until(
            host.id() + " holds what the server says",
            () -> differences(pinset, host),
            List::isEmpty);
      }
    } finally {
      for (IpfsHost host : hosts) {
        host.close();
      }
    }
  }

  /// Where a daemon holds something else than the server says.
  ///
  /// A peer that was removed is forgotten with its placements. When it comes back, what it has of
  /// pins that are not to be there looks like something that was pinned there by hand, and stays.
  private List<String> differences(Pinset pinset, IpfsHost host) throws Exception {
    Set<String> told = pinset.pinnedOn(host.id());
    Set<String> held = host.held();
    List<String> differences = new ArrayList<>();
    told.stream()
        .filter(cid -> !held.contains(cid))
        .map("misses "::concat)
        .forEach(differences::add);
    if (!removed.contains(host)) {
      held.stream()
          .filter(cid -> !told.contains(cid))
          .map("still has "::concat)
          .forEach(differences::add);
    }
    return differences;
  }

  private void makeTrouble(ServerProcess server, Customers customers) throws Exception {
    Random random = new Random(SEED);
    long end = System.nanoTime() + LENGTH.toNanos();
    // Each kind of fault happens once, and then random ones follow until the time is up.
    for (int round = 0; round < KINDS_OF_FAULT || System.nanoTime() < end; round++) {
      customers.check();
      IpfsHost host = hosts.get(random.nextInt(FAULTY_PEERS));
      IpfsHost other =
          hosts.get((hosts.indexOf(host) + random.nextInt(1, FAULTY_PEERS)) % FAULTY_PEERS);
      int away = round == 0 ? AWAY_MILLIS : random.nextInt(AWAY_MILLIS);
      switch (round < KINDS_OF_FAULT ? round : random.nextInt(KINDS_OF_FAULT)) {
        case 0 -> {
          note("agent killed");
          host.agent().kill();
          Thread.sleep(away);
          host.agent().restart();
        }
        case 1 -> {
          note("daemon killed");
          host.daemon().kill();
          Thread.sleep(away);
          host.daemon().restart();
        }
        case 2 -> {
          note("host killed");
          host.daemon().kill();
          host.agent().kill();
          Thread.sleep(away);
          host.agent().restart();
          host.daemon().restart();
        }
        case 3 -> {
          note("two hosts killed");
          for (IpfsHost each : List.of(host, other)) {
            each.daemon().kill();
            each.agent().kill();
          }
          Thread.sleep(away);
          host.daemon().restart();
          host.agent().restart();
          other.daemon().restart();
          other.agent().restart();
        }
        case 4 -> {
          note("peer removed");
          removed.add(host);
          server.cluster().delete("/peers/" + host.id()).expect(204);
          host.agent().kill();
          Thread.sleep(away);
          host.agent().restart();
        }
        default -> {
          note("server killed");
          server.kill();
          Thread.sleep(away / 5);
          server.restart();
        }
      }
      Thread.sleep(random.nextInt(2_000));
    }
  }

  private void note(String trouble) {
    troubles.merge(trouble, 1, Integer::sum);
  }
}
