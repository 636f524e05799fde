package dev.pinfold.bench.cql;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// Takes pins from their request to `pinned` through the services of one or more servers, without
/// HTTP. Clients send one request at a time, and the agents of four peers pin immediately. Clients
/// and agents are spread evenly over the servers.
final class PinningLoad {

  private static final int CLIENTS = 32;
  private static final int ATTEMPTS = 20;
  private static final int PEERS = 4;
  private static final int WORK_MAX = 1_000;
  private static final Duration WORK_WAIT = Duration.ofSeconds(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final PinLines LINES = new PinLines(false);
  private static final AtomicLong NEXT_PIN = new AtomicLong();

  private final List<Services> servers;
  private final Owner owner;
  private final List<String> peers;

  PinningLoad(List<? extends PinStore> stores, Registry registry) {
    ServiceSettings settings = new ServiceSettings(2, 2, List.of(), DAY, Duration.ZERO, DAY, DAY);
    this.servers =
        stores.stream()
            .map(
                store ->
                    Services.over(
                        store,
                        registry,
                        ReadCache.NONE,
                        settings,
                        DAY,
                        Clock.systemUTC(),
                        new SecureRandom()))
            .toList();
    this.owner = servers.getFirst().owners().ensure("bench");
    this.peers = IntStream.range(0, PEERS).mapToObj(peer -> "peer-" + peer).toList();
    Instant now = Instant.now();
    for (Services server : servers) {
      for (String id : peers) {
        Peer peer = new Peer(id, id, id, List.of(), "", 1L << 40, 0, Map.of(), "", now, now);
        server.work().heartbeat(peer, "bench");
      }
    }
  }

  /// Returns when `pins` new pins are pinned on both of their peers.
  ///
  /// @param pins a multiple of four
  void run(int pins) throws IOException, InterruptedException {
    AtomicInteger left = new AtomicInteger(pins);
    Crew.run(
        PEERS + CLIENTS,
        (member, crew) -> {
          Services server = servers.get(member % servers.size());
          if (member < PEERS) {
            work(server, peers.get(member), 2 * pins / PEERS, crew);
          } else {
            while (!crew.hasFailed() && left.getAndDecrement() > 0) {
              Wish wish = wish(NEXT_PIN.getAndIncrement());
              retrying(() -> server.pins().want(owner, wish));
            }
          }
        });
  }

  /// Repeats a request while the store is unavailable, as clients and agents do. On an overloaded
  /// machine, a server can miss the renewal of its lease.
  private static void retrying(Runnable request) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        request.run();
        return;
      } catch (ProblemException e) {
        if (e.problem().kind() != Problem.Kind.UNAVAILABLE || attempt == ATTEMPTS) {
          throw e;
        }
        System.err.println("  ... retrying after " + e.problem().code());
        Thread.sleep(WORK_WAIT);
      }
    }
  }

  private Wish wish(long number) {
    var pin = LINES.imported(number);
    int first = (int) (number % PEERS);
    List<String> chosen = List.of(peers.get(first), peers.get((first + 1) % PEERS));
    PinSpec spec = pin.spec().toBuilder().userAllocations(chosen).build();
    return Wish.of(pin.cid(), spec, true);
  }

  private void work(Services server, String peer, int assignments, Crew crew)
      throws InterruptedException {
    for (int done = 0; done < assignments && !crew.hasFailed(); ) {
      List<Pin> work = server.work().work(peer, WORK_MAX, WORK_MAX, WORK_WAIT);
      retrying(() -> acknowledge(server, peer, work));
      done += work.size();
    }
  }

  private static void acknowledge(Services server, String peer, List<Pin> pins) {
    server
        .work()
        .acknowledge(
            pins.stream()
                .map(
                    pin -> {
                      long epoch = Objects.requireNonNull(pin.placements().get(peer)).epoch();
                      return new Command.Acknowledge(
                          pin.cid(), peer, epoch, Observation.PINNED, "", 0);
                    })
                .toList())
        .forEach(Outcome::orThrow);
  }
}
