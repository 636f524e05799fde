package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command.Observation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that clock jumps and server stalls lose no copies and no work.
class ClockWatchTest {

  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;
  private Stage stage;
  private Owner owner;
  private ClockWatch watch;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    stage.alive("a");
    stage.sweep();
    owner = stage.owners.create("o", Quota.UNLIMITED);
    watch = watch();
    step();
  }

  private ClockWatch watch() {
    return new ClockWatch(stage.peers, stage.work, stage.sweeps, Stage.SETTINGS, stage.clock);
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private void step() {
    watch.step();
    stage.peers.poll();
  }

  private void pass(Duration time) {
    stage.clock.advance(time);
    step();
    stage.sweeps.checkPeers();
    stage.sweep();
  }

  private List<Integer> work() throws InterruptedException {
    List<Pin> work = stage.work.work("a", 100, Duration.ZERO);
    return List.of(1, 2, 3).stream()
        .filter(n -> work.stream().anyMatch(pin -> pin.cid().equals(Stage.cid(n))))
        .toList();
  }

  @Test
  void whatWasWantedWhileTheClockWasAheadIsHandedOut() throws InterruptedException {
    pass(DAY);
    stage.want(owner, Stage.cid(1), Stage.named("ahead"));
    stage.want(owner, Stage.cid(2), Stage.named("fails ahead"));
    stage.alive("a");
    assertEquals(List.of(1, 2), work());
    stage.tell(Stage.cid(2), "a", Observation.FAILED);
    pass(DAY.negated());
    stage.want(owner, Stage.cid(3), Stage.named("right"));
    assertEquals(List.of(1, 2, 3), work());
  }

  @Test
  void soItIsIfTheServerWasAwayMeanwhile() throws InterruptedException {
    pass(DAY);
    stage.alive("a");
    stage.want(owner, Stage.cid(1), Stage.named("ahead"));
    stage.clock.advance(DAY.negated());
    stage = stage.reopen();
    watch = watch();
    pass(Duration.ofSeconds(1));
    assertEquals(List.of(1), work());
    pass(Duration.ofMinutes(1));
    pass(Duration.ofSeconds(1));
    assertTrue(stage.peers.all().stream().noneMatch(stage.peers::isLost));
  }

  /// Nobody takes over pins of peers that could not be heard.
  @Test
  void aServerThatStoodStillWaitsForItsPeers() throws InterruptedException {
    stage.want(owner, Stage.cid(1), Stage.named("one"));
    assertEquals(List.of(1), work());
    stage.tell(Stage.cid(1), "a", Observation.PINNED);
    stage.clock.advance(DAY);
    step();
    assertTrue(stage.peers.all().stream().noneMatch(stage.peers::isLost));
    assertTrue(stage.peers.all().stream().allMatch(stage.peers::isAlive));

    // Who is silent afterwards is missed as ever.
    for (int i = 0; i < 40; i++) {
      stage.clock.advance(Duration.ofSeconds(10));
      step();
    }
    assertTrue(stage.peers.all().stream().allMatch(stage.peers::isLost));
  }
}
