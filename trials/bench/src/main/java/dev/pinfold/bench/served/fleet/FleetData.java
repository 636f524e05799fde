package dev.pinfold.bench.served.fleet;

import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Loader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.documents.PinLoad;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.rules.LoadRules;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A store whose pins have known sizes and two replicas in different racks. Its peers have joined
/// and confirmed their replicas, so a server starts without pending work.
record FleetData(int pins) {
  static final int PEERS = 200;
  static final String SESSION = "bench";

  private static final int RACKS = 10;

  /// The digests of these pins start with zeros, which distinguishes them from later requests.
  private static final String PREFIX = "bafkreiaaaaaaa";

  /// Sizes are log-uniform between 4 KiB and 64 MiB.
  private static final int SIZE_BITS_MIN = 12;

  private static final int SIZE_BITS_MAX = 26;

  /// Makes the peers about half full.
  private static final long CAPACITY_PER_REPLICA = 14L << 20;

  private static final PinSpec SPEC = new PinSpec.Builder().replication(2, 2).build();
  private static final Clock CLOCK = Clock.systemUTC();

  static String id(int peer) {
    return "peer-%03d".formatted(peer);
  }

  static String rack(int peer) {
    return "rack-" + peer % RACKS;
  }

  static boolean contains(String cid) {
    return cid.startsWith(PREFIX);
  }

  static long size(String cid) {
    double bits = new SplittableRandom(cid.hashCode()).nextDouble(SIZE_BITS_MIN, SIZE_BITS_MAX);
    return contains(cid) ? (long) Math.pow(2, bits) : 1;
  }

  long capacity() {
    return 2L * pins / PEERS * CAPACITY_PER_REPLICA;
  }

  /// A pin and the numbers of its peers.
  record Entry(Cid cid, int first, int second) {}

  Stream<Entry> entries() {
    return IntStream.range(0, pins).parallel().mapToObj(FleetData::entry);
  }

  private static Entry entry(int number) {
    SplittableRandom random = new SplittableRandom(number);
    byte[] digest = new byte[32];
    random.nextBytes(digest);
    Arrays.fill(digest, 0, 5, (byte) 0);
    int first = random.nextInt(PEERS);
    int distance = random.nextInt(1, RACKS) + RACKS * random.nextInt(PEERS / RACKS);
    Cid cid = Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest));
    return new Entry(cid, first, (first + distance) % PEERS);
  }

  /// Bulk-loads the store into a data directory.
  void write(Path data) throws InterruptedException {
    PinRules rules = new PinRules(RetryPolicy.DEFAULT);
    try (Loader loader = Loader.open(data.resolve("pins"), DatabaseOptions.DEFAULT, SESSION)) {
      PinLoad load = new PinLoad(loader, rules, CLOCK, true);
      Services services =
          Services.over(
              load.store(),
              new DocumentRegistry(loader.database()),
              ReadCache.NONE,
              ServiceSettings.DEFAULT,
              Duration.ofDays(1),
              CLOCK,
              new SecureRandom());
      services.sweeps().markRules();
      int owner = services.owners().ensure(PinSets.OWNER).number();
      Instant now = Instant.ofEpochMilli(CLOCK.millis());
      join(services);
      long version = loader.database().nextSequence();
      LoadRules pinned = new LoadRules(rules, true);
      AtomicLong requests = new AtomicLong();
      entries()
          .forEach(
              entry -> {
                RequestId id =
                    RequestId.of(now.toEpochMilli() - requests.incrementAndGet(), owner, 0);
                Allocator peers =
                    Allocator.fixed(List.of(id(entry.first()), id(entry.second())), List.of());
                Command want = new Command.Want(entry.cid(), id, true, SPEC, now, peers, null);
                Pin pin =
                    Objects.requireNonNull(pinned.apply(Submission.of(want), now, version).after());
                load.add(pin.withSize(size(entry.cid().toString())));
              });
      load.finish(_ -> {});
    }
  }

  /// Registers the peers, and completes the sweeps for their arrival while the store is empty.
  private void join(Services services) throws InterruptedException {
    Instant end = CLOCK.instant().plus(services.settings().heartbeat().multipliedBy(4));
    try (Housekeeping housekeeping = services.housekeeping();
        HealthMonitor _ = services.health()) {
      for (Instant now = CLOCK.instant(); now.isBefore(end); now = CLOCK.instant()) {
        for (int peer = 0; peer < PEERS; peer++) {
          String id = id(peer);
          long confirmation = services.work().confirmationId(id);
          services
              .work()
              .heartbeat(
                  new Peer(
                      id,
                      id,
                      id,
                      List.of(),
                      "",
                      capacity(),
                      0,
                      Map.of("rack", rack(peer)),
                      "",
                      now,
                      now),
                  new HostReport(
                      SESSION,
                      "",
                      true,
                      new HostReport.Progress(0, confirmation, now.toEpochMilli())));
        }
        if (!housekeeping.round()) {
          Thread.sleep(1_000);
        }
      }
    }
  }
}
