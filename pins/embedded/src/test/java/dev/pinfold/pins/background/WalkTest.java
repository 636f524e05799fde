package dev.pinfold.pins.background;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.HandClock;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests [Walk] and [FeedFollower].
class WalkTest {

  private static final int PINS = 100;
  private static final int PAGE = 10;

  private final HandClock clock = new HandClock(Instant.parse("2026-03-01T12:00:00Z"));
  private final List<Cid> visited = new ArrayList<>();
  private final Set<Cid> all = new HashSet<>();
  private PinStore embedded;
  private Registry registry;
  private String timeline = "first";
  private long oldestChange;

  private final PinStore store =
      new ForwardingPinStore() {
        @Override
        protected PinStore delegate() {
          return embedded;
        }

        @Override
        public List<Outcome> apply(List<Submission> batch) {
          return embedded.apply(batch);
        }

        @Override
        public String history() {
          return timeline;
        }

        @Override
        public PinStore.Feed changes(long after, int max) {
          if (after < oldestChange) {
            throw new ProblemException(
                Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.CHANGES_GONE, "gone"));
          }
          return embedded.changes(after, max);
        }

        @Override
        public void close() {}
      };

  @BeforeEach
  void open(@TempDir Path directory) {
    Database database = Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
    embedded = new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock);
    registry = new DocumentRegistry(database);
    IntStream.range(0, PINS).forEach(_ -> addPin());
  }

  @AfterEach
  void close() {
    embedded.close();
  }

  private Cid addPin() {
    int number = all.size();
    Cid cid =
        Cid.v1(
            Cid.RAW,
            Multihash.of(Multihash.SHA2_256, ByteBuffer.allocate(32).putInt(number).array()));
    embedded
        .apply(
            new Command.Want(
                cid,
                RequestId.of(clock.millis(), 1, number),
                true,
                PinSpec.DEFAULT.toBuilder().replication(1, 1).build(),
                clock.instant(),
                Allocator.fixed(List.of("a"), List.of()),
                null))
        .orThrow();
    all.add(cid);
    return cid;
  }

  private Walk<Pin> walk(KeyRange range) {
    return new Walk<>(store, Listing.pins(store, range), PAGE, clock);
  }

  private void visit(List<Pin> pins) {
    pins.forEach(pin -> visited.add(pin.cid()));
  }

  private void finish(Walk<Pin> walk) {
    while (walk.step(this::visit)) {
      // Each step is one page.
    }
  }

  private static PeriodicTask task(BooleanSupplier step) {
    Duration idle = Duration.ofSeconds(1);
    return new PeriodicTask("test", () -> step.getAsBoolean() ? Duration.ZERO : idle, idle);
  }

  private static void runUntilIdle(PeriodicTask task) {
    while (task.runOnce().isZero()) {
      // Each run is one page.
    }
  }

  @Test
  void resume_sameTimeline_visitsEachPinOnce() {
    Walk<Pin> walk = walk(KeyRange.ALL);
    walk.step(this::visit);
    finish(walk(KeyRange.ALL).resume(walk.position()));

    assertEquals(PINS, visited.size());
    assertEquals(all, Set.copyOf(visited));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void step_timelineHasChanged_startsAgain(boolean stored) {
    Walk<Pin> walk = walk(KeyRange.ALL);
    walk.step(_ -> {});
    String position = walk.position();
    timeline = "second";

    finish(stored ? walk(KeyRange.ALL).resume(position) : walk);

    assertEquals(all, Set.copyOf(visited));
  }

  @Test
  void step_twoRanges_divideThePinsAndTheChanges() {

    List<FeedFollower<Pin>> followers =
        KeyRange.ALL.at(1).stream()
            .map(range -> new FeedFollower<>(store, range, walk(range), clock))
            .toList();
    follow(followers.getFirst());
    assertTrue(!visited.isEmpty() && visited.size() < PINS);
    follow(followers.getLast());
    IntStream.range(0, PINS).forEach(_ -> addPin());
    followers.forEach(this::follow);

    assertEquals(2 * PINS, visited.size());
    assertEquals(all, Set.copyOf(visited));
  }

  @Test
  void step_onePinFails_visitsTheOthersAndRetriesIt() {
    Cid poisoned = embedded.page(null, 15).getLast().cid();
    Set<Cid> failing = new HashSet<>(Set.of(poisoned));
    Walk<Pin> walk = walk(KeyRange.ALL);
    PeriodicTask task =
        task(() ->
            walk.step(pins -> {
              if (pins.stream().anyMatch(pin -> failing.contains(pin.cid()))) {
                throw new IllegalStateException("poisoned");
              }
              visit(pins);
            }));
    runUntilIdle(task);

    assertEquals(PINS - 1, Set.copyOf(visited).size());
    assertTrue(walk.hasEnded());
    assertFalse(walk.isDone());
    assertNotNull(task.status().failingFor());
    assertTrue(
        walk(KeyRange.ALL).resume(walk.position()).next().stream()
            .anyMatch(pin -> pin.cid().equals(poisoned)));

    failing.clear();
    clock.advance(Duration.ofSeconds(10));
    runUntilIdle(task);
    assertEquals(all, Set.copyOf(visited));
    assertTrue(walk.isDone());
    assertNull(task.status().failingFor());
  }

  @Test
  void step_storeIsUnavailable_staysAtItsPage() {
    Walk<Pin> walk = walk(KeyRange.ALL);
    AtomicInteger calls = new AtomicInteger();
    runUntilIdle(
        task(() ->
            walk.step(_ -> {
              calls.incrementAndGet();
              throw new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, "down", "down"));
            })));
    assertEquals(1, calls.get());

    finish(walk);
    assertEquals(PINS, visited.size());
  }

  private FeedFollower<Pin> follower() {
    return new FeedFollower<>(store, KeyRange.ALL, walk(KeyRange.ALL), clock);
  }

  private boolean step(FeedFollower<Pin> follower) {
    return follower.step(
        registry,
        "test",
        changes -> changes.forEach(change -> visited.add(change.cid())),
        this::visit);
  }

  private void follow(FeedFollower<Pin> follower) {
    while (step(follower)) {
      // Each step is one page.
    }
  }

  @Test
  void follower_anotherServerContinues_repeatsNothing() {
    step(follower());
    follow(follower());
    assertEquals(PINS, visited.size());

    visited.clear();
    Cid added = addPin();
    follow(follower());
    assertEquals(List.of(added), visited);
  }

  @Test
  void follower_idle_writesNothing() {
    FeedFollower<Pin> follower = follower();
    follow(follower);
    long commits = embedded.lastChange();

    IntStream.range(0, 10).forEach(_ -> step(follower));

    assertEquals(commits, embedded.lastChange());
  }

  @ParameterizedTest
  @ValueSource(strings = {"gap", "timeline", "cleared"})
  void follower_missedChanges_scansAgain(String cause) {
    FeedFollower<Pin> follower = follower();
    follow(follower);
    visited.clear();
    addPin();
    switch (cause) {
      case "gap" -> oldestChange = embedded.lastChange();
      case "timeline" -> timeline = "second";
      default -> RecordKind.clearOmitted(registry);
    }

    follow(follower);

    assertEquals(PINS + 1, visited.size());
    assertEquals(all, Set.copyOf(visited));
  }

  @Test
  void follower_gapDuringAScan_finishesItAndScansAgain() {
    FeedFollower<Pin> follower = follower();
    step(follower);
    addPin();
    oldestChange = embedded.lastChange();

    follow(follower);

    assertEquals(all, Set.copyOf(visited.subList(visited.size() - all.size(), visited.size())));
    assertTrue(visited.size() > 2 * PINS);
  }
}
