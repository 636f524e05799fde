package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A real store whose pins change at random: made, shared, renamed, pinned, failed and removed.
final class Pins implements AutoCloseable {
  /// Parts of names that break careless quoting, or careless lower case.
  static final List<String> WORDS =
      List.of(
          "report", "Holiday", "2024", "a", "ОТЧЁТ", "日本", "İΣ", "😀", "it's", "\"q\"", "\\u0000",
          "$1", "%s", "*?", "\t", "=1+1", "';--");

  private static final String LARGE_VALUE = "\1".repeat(28) + "v".repeat(28);

  private static final Allocator TWO_PEERS =
      new Allocator() {
        @Override
        public List<String> allocate(Allocator.Demand demand) {
          return everyone();
        }

        @Override
        public List<String> everyone() {
          return List.of("north", "south");
        }
      };

  final SplittableRandom random = new SplittableRandom(26);
  final PinSource source = new PinSource(this::store, owner -> "owner-" + owner);
  volatile Instant now = Instant.parse("2026-03-01T12:00:00Z");
  private final long changesKept;
  private volatile Database database;
  private volatile DocumentPinStore store;

  Pins(Path directory, long changesKept) {
    this.changesKept = changesKept;
    open(directory);
  }

  /// Goes on with the database in a directory.
  void open(Path directory) {
    EngineOptions usual = EngineOptions.DEFAULT;
    database =
        Database.open(
            directory,
            DatabaseOptions.DEFAULT.with(
                new EngineOptions(
                    usual.values(),
                    usual.idBytesMax(),
                    usual.schemaNodesMax(),
                    changesKept,
                    usual.lockTimeout(),
                    usual.triesMax(),
                    usual.store())));
    InstantSource time = () -> now;
    store =
        new DocumentPinStore(
            database, new PinRules(RetryPolicy.DEFAULT), time.withZone(ZoneOffset.UTC));
  }

  Database database() {
    return database;
  }

  DocumentPinStore store() {
    return store;
  }

  static Cid cid(int number) {
    byte[] digest = new byte[32];
    new SplittableRandom(number).nextBytes(digest);
    return Cid.v1(Cid.RAW, Multihash.of(0x12, digest));
  }

  String word() {
    return WORDS.get(random.nextInt(WORDS.size()));
  }

  private Command wish(int number, int owner, PinSpec.Builder spec) {
    return new Command.Want(
        cid(number),
        RequestId.of(now.toEpochMilli(), owner, random.nextLong()),
        true,
        spec.replication(1, 2).build(),
        now,
        TWO_PEERS,
        null);
  }

  void want(int number, int owner, PinSpec.Builder spec) {
    store.apply(wish(number, owner, spec)).orThrow();
  }

  void want(int number, int owner, String name) {
    want(number, owner, new PinSpec.Builder().name(name));
  }

  /// Gives a CID one request of the largest size from each of the owners `first` to `last`.
  void crowd(int number, int first, int last) {
    Map<String, String> metadata = new HashMap<>();
    for (int entry = 0; entry < 1_000; entry++) {
      metadata.put("key-" + entry, LARGE_VALUE);
    }
    PinSpec.Builder spec = new PinSpec.Builder().name("large").metadata(metadata);
    store
        .apply(
            IntStream.rangeClosed(first, last)
                .mapToObj(owner -> Submission.of(wish(number, owner, spec)))
                .toList())
        .forEach(Outcome::orThrow);
  }

  /// Returns a query that matches the request of an owner in a [#crowd] by its metadata.
  static RequestQuery ofCrowd(int owner) {
    return RequestQuery.of(owner).withMetadata(Map.of("key-1", LARGE_VALUE, "key-2", LARGE_VALUE));
  }

  void release(int number, int owner) {
    store.apply(new Command.Release(cid(number), owner, null, TWO_PEERS, null, null)).orThrow();
  }

  /// Lets a peer do what it is to.
  void work(int number, String peer, long size, boolean fails) {
    store
        .apply(acknowledgement(Objects.requireNonNull(store.pin(cid(number))), peer, size, fails))
        .orThrow();
  }

  private static Command acknowledgement(Pin pin, String peer, long size, boolean fails) {
    Command.Observation done =
        pin.isReleased() ? Command.Observation.UNPINNED : Command.Observation.PINNED;
    return new Command.Acknowledge(
        pin.cid(),
        peer,
        Objects.requireNonNull(pin.placements().get(peer)).epoch(),
        fails ? Command.Observation.FAILED : done,
        fails ? "no room" : "",
        size);
  }

  /// Makes so many changes among so many CIDs.
  void change(int changes, int cids) {
    for (long done = 0; done < changes; now = now.plusMillis(1)) {
      List<Submission> some =
          random
              .ints(Math.min(50, changes - done), 0, cids)
              .distinct()
              .mapToObj(number -> Submission.of(next(number)))
              .toList();
      done += store.apply(some).stream().filter(Outcome.Done.class::isInstance).count();
    }
  }

  private Command next(int number) {
    Pin pin = store.pin(cid(number));
    int choice = random.nextInt(3);
    if (pin != null && (pin.isReleased() || choice == 0)) {
      List<String> peers = List.copyOf(pin.placements().keySet());
      return acknowledgement(
          pin,
          peers.get(random.nextInt(peers.size())),
          number * 3_000_000_000L,
          random.nextInt(5) == 0);
    }
    if (pin != null && choice == 1) {
      return new Command.Release(
          pin.cid(), pin.requests().getFirst().owner(), null, TWO_PEERS, null, null);
    }
    return wish(
        number,
        1 + random.nextInt(3),
        new PinSpec.Builder()
            .name(random.nextInt(9) == 0 ? "" : word() + " " + word() + number)
            .metadata(
                random.nextInt(5) == 0
                    ? Map.of()
                    : Map.of("kind", "k".repeat(1 + 99 * random.nextInt(2)), "a.b", word()))
            .tags(List.of("red", "green").subList(0, random.nextInt(3)))
            .priority(Priority.values()[random.nextInt(4)])
            .expireAt(random.nextBoolean() ? null : Instant.parse("9999-01-01T00:00:00Z")));
  }

  /// What a sink must have, read without the help of feeds: a line for each request and placement.
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    try (PinStore.PinScan scan = store.scan()) {
      for (Pin pin = scan.next(); pin != null; pin = scan.next()) {
        String cid = pin.cid().toString();
        for (RequestRef ref : pin.requests()) {
          lines.add(
              String.join(
                  "|",
                  cid,
                  pin.status().word(),
                  "" + pin.size(),
                  ref.id().toString(),
                  "owner-" + ref.owner(),
                  Objects.requireNonNull(store.request(ref.id())).spec().name()));
        }
        pin.placements()
            .forEach(
                (peer, placement) ->
                    lines.add(String.join("|", cid, peer, placement.status().word())));
      }
    }
    return lines;
  }

  /// The same lines of a row as JSON.
  static Stream<String> lines(JsonNode row) {
    return Stream.concat(
        row.path("requests")
            .valueStream()
            .map(
                request ->
                    cells(row, "cid", "status", "size")
                        + "|"
                        + cells(request, "id", "owner", "name")),
        row.path("placements")
            .valueStream()
            .map(placement -> cells(row, "cid") + "|" + cells(placement, "peer", "status")));
  }

  private static String cells(JsonNode object, String... members) {
    return Stream.of(members)
        .map(member -> object.path(member).asText())
        .collect(Collectors.joining("|"));
  }

  /// A query with a part of a name or two keys, and other conditions by chance.
  RequestQuery query() {
    RequestQuery query = RequestQuery.of(1 + random.nextInt(3));
    if (random.nextInt(5) == 0) {
      query =
          query.withMetadata(Map.of("kind", "k".repeat(1 + 99 * random.nextInt(2)), "a.b", word()));
    } else {
      int[] text = (word() + " " + word()).codePoints().toArray();
      int from = random.nextInt(2);
      String part = new String(text, from, 1 + random.nextInt(text.length - from));
      query =
          query.withName(
              new NameMatch(
                  random.nextBoolean() ? part : NameMatch.lowerCase(part),
                  NameMatch.Kind.values()[1 + random.nextInt(2)],
                  random.nextBoolean()));
    }
    return switch (random.nextInt(8)) {
      case 0 -> query.withStatuses(Set.of(PinStatus.PINNED, PinStatus.FAILED));
      case 1 -> query.withPriorities(Set.of(Priority.values()[random.nextInt(4)]));
      case 2 -> query.withTags(Set.of("green"));
      case 3 ->
          query.withTimes(
              now.minusNanos(500_000L * random.nextInt(200)),
              now.minusNanos(500_000L * random.nextInt(50)));
      case 4, 5 -> query.withName(NameMatch.words(word() + "  " + word()));
      default -> query;
    };
  }

  /// Asserts that an index answers a query page by page as the store does, and returns how many.
  int assertAnswers(RequestIndex index, RequestQuery query) {
    List<PinRequest> found = new ArrayList<>();
    RequestId behind = null;
    do {
      RequestIndex.Found page =
          Objects.requireNonNull(index.list(query, 7, behind), "the index is not used");
      found.addAll(page.requests());
      behind = page.next();
    } while (behind != null);
    assertEquals(
        (query.owner() == 0 ? IntStream.rangeClosed(1, 3) : IntStream.of(query.owner()))
            .boxed()
            .flatMap(
                owner -> store.requests(query.withOwner(owner), 1_000, null).requests().stream())
            .sorted(Comparator.comparing(PinRequest::id).reversed())
            .toList(),
        found,
        query.toString());
    return found.size();
  }

  @Override
  public void close() {
    store.close();
  }
}
