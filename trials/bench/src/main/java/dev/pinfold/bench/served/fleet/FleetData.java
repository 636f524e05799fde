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
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.documents.PinLoad;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.rules.LoadRules;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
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

  /// The time of the peers' first heartbeats, which is also the ID of their confirmations.
  static final Instant JOINED = Instant.parse("2026-01-01T00:00:00Z");

  private static final int RACKS = 10;

  /// The digests of these pins start with zeros, which distinguishes them from later requests.
  private static final String PREFIX = "bafkreiaaaaaaa";

  /// Sizes are log-uniform between 4 KiB and 64 MiB.
  private static final int SIZE_BITS_MIN = 12;

  private static final int SIZE_BITS_MAX = 26;

  /// Makes the peers about half full.
  private static final long CAPACITY_PER_REPLICA = 14L << 20;

  private static final ServiceSettings SETTINGS =
      new ServiceSettings(
          2,
          2,
          List.of("rack"),
          ServiceSettings.DEFAULT.heartbeat(),
          Duration.ZERO,
          ServiceSettings.DEFAULT.lease(),
          ServiceSettings.DEFAULT.operationsKept());
  private static final PinSpec SPEC = new PinSpec.Builder().replication(2, 2).build();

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
  void write(Path data) {
    PinRules rules = new PinRules(RetryPolicy.DEFAULT);
    try (Loader loader = Loader.open(data.resolve("pins"), DatabaseOptions.DEFAULT, SESSION)) {
      PinLoad load = new PinLoad(loader, rules, Clock.systemUTC(), true);
      Registry registry = new DocumentRegistry(loader.database());
      Instant now = JOINED.plusSeconds(60);
      for (Instant time = JOINED; time.isBefore(now); time = time.plusSeconds(12)) {
        runAt(time, load.store(), registry);
      }
      int owner =
          new Owners(registry, Clock.systemUTC(), new SecureRandom())
              .ensure(PinSets.OWNER)
              .number();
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

  /// Sends heartbeats and runs the background work, which is quick while the store is empty.
  private void runAt(Instant now, PinStore store, Registry registry) {
    Services services =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            SETTINGS,
            Duration.ofDays(1),
            Clock.fixed(now, ZoneOffset.UTC),
            new SecureRandom());
    services.health().disable();
    HostReport.Progress confirmed =
        new HostReport.Progress(0, JOINED.toEpochMilli(), now.toEpochMilli());
    for (int peer = 0; peer < PEERS; peer++) {
      String id = id(peer);
      Map<String, String> tags = Map.of("rack", rack(peer));
      Peer host = new Peer(id, "", id, List.of(), "", capacity(), 0, tags, "", now, now);
      services.work().heartbeat(host, new HostReport(SESSION, confirmed));
    }
    services.reconciler().triggers().repeatDue();
    try (Housekeeping housekeeping = services.housekeeping()) {
      boolean more = true;
      while (more) {
        more = housekeeping.round();
      }
    }
  }
}
