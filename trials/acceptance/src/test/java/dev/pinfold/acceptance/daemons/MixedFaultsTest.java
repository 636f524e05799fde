package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Scale;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the faults of the fleet simulation on real daemons with small disks, in a seeded order.
/// After each fault, every byte of the pinned content is read back from the daemons.
///
/// Odd seeds have a replication factor of 1, and even seeds of 2. `-Dmix.first` and `-Dmix.count`
/// select the seeds, and `-Dmix.faults` is a regular expression that selects the faults.
@Tag("daemons")
@Tag("soak")
class MixedFaultsTest {
  private static final int PINS_MAX = 10;

  /// Longer than the three heartbeats after which a peer is unavailable.
  private static final Duration STALL = Duration.ofSeconds(12);

  /// A peer rests for ten minutes after a collection that a fault has interrupted.
  private static final Duration COLLECTION_MAX = Duration.ofMinutes(11);

  private enum Fault {
    LOST_PINS,
    MANUAL_PIN,
    SNAPSHOT,
    CLONE,
    READ_ONLY_DISK,
    VANISHED_BACKUP,
    STALLED_SERVER,
    POWER_FAILURE,
    CLOCK_JUMP
  }

  @TempDir Path directory;

  private MixedFleet fleet;
  private SplittableRandom random;

  static LongStream seeds() {
    long first = Long.getLong("mix.first", 1);
    return LongStream.range(first, first + Integer.getInteger("mix.count", Scale.of(2, 24)));
  }

  @AfterEach
  void stopFleet() throws Exception {
    fleet.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Timeout(value = 18, unit = MINUTES)
  void pinnedContentSurvivesEveryFault(long seed) throws Exception {
    random = new SplittableRandom(seed);
    fleet = new MixedFleet(directory, seed % 2 == 1 ? 1 : 2);
    fleet.start();
    for (int i = 0; i < 3; i++) {
      fleet.pin(fleet.newVersion());
    }
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    faults.removeIf(fault -> !fault.name().matches(System.getProperty("mix.faults", ".*")));
    for (Fault fault : faults) {
      changeContent();
      SmallHost host = pick(fleet.hosts);
      System.out.println("seed " + seed + ": " + fault + " on " + host.name);
      inject(fault, host);
      fleet.verify();
    }
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private void changeContent() throws Exception {
    switch (random.nextInt(3)) {
      case 0 -> fleet.pin(fleet.newVersion());
      case 1 -> fleet.pin(fleet.newFile());
      default -> fleet.upload(fleet.newFile());
    }
    while (fleet.wanted.size() > PINS_MAX) {
      fleet.unpin(pick(List.copyOf(fleet.wanted.keySet())));
    }
    if (random.nextInt(3) == 0) {
      pick(fleet.hosts).addGarbage("garbage " + random.nextLong());
    }
  }

  private void inject(Fault fault, SmallHost host) throws Exception {
    switch (fault) {
      case LOST_PINS -> losePins(host);
      case MANUAL_PIN -> uploadBesideManualPin();
      case SNAPSHOT -> rollBackTakedown();
      case CLONE -> runClone(host);
      case READ_ONLY_DISK -> rejectWrites(host);
      case VANISHED_BACKUP -> hideBackup();
      case STALLED_SERVER -> stallServer();
      case POWER_FAILURE -> failPower();
      case CLOCK_JUMP -> jumpClock();
    }
  }

  /// The blocks stay, and the host then passes the watermark.
  private void losePins(SmallHost host) throws Exception {
    fleet.verify();
    // The pins are lost before the collection is scheduled, and after any earlier one has ended.
    awaitCollection(host);
    if (random.nextBoolean()) {
      host.daemon().kill();
      host.deletePins();
      host.daemon().restart();
    } else {
      for (String cid : host.ipfs.held()) {
        if (fleet.wanted.containsKey(cid) && !host.manualPins.contains(cid)) {
          host.ipfs.unpin(cid);
        }
      }
    }
    awaitCollection(host);
  }

  private void awaitCollection(SmallHost host) throws Exception {
    String garbage = host.addGarbage("garbage " + random.nextLong());
    Poll.growing(20, 200, COLLECTION_MAX)
        .until(
            host.name + " has collected its garbage",
            () -> host.hasBlock(garbage) ? fleet.server.admin().get("/v1/capacity").body() : "",
            String::isEmpty);
    // The next fault would otherwise interrupt this collection.
    Await.until(
        "the collection has ended",
        () -> fleet.server.admin().get("/v1/capacity").json().at("/gc/running").asText(),
        running -> !running.equals(host.ipfs.id()));
  }

  /// An upload pins its content on the first host until the allocated peers have it.
  private void uploadBesideManualPin() throws Exception {
    SmallHost receiver = fleet.hosts.getFirst();
    String content = fleet.newFile();
    String cid = receiver.pinByHand(content);
    fleet.command("peer", "cordon", receiver.name).orFail();
    fleet.upload(content);
    fleet.awaitPinned(cid, content);
    assertFalse(Pinset.of(fleet.server).allocations(cid).contains(receiver.ipfs.id()));
    fleet.command("peer", "uncordon", receiver.name).orFail();
  }

  private void rollBackTakedown() throws Exception {
    String denied = fleet.pin(fleet.newFile());
    fleet.verify();
    Set<String> holders = Pinset.of(fleet.server).allocations(denied);
    SmallHost host =
        pick(fleet.hosts.stream().filter(each -> holders.contains(each.ipfs.id())).toList());
    Path snapshot = host.snapshot();
    Files.writeString(fleet.denylist(), "/ipfs/" + denied + "\n", APPEND);
    Await.until(
        "the server has read the rule",
        () -> fleet.server.admin().get("/v1/denylist/matches").body().contains(denied));
    purge(denied);
    fleet.forget(denied);
    if (fleet.factor > 1) {
      fleet.pin(fleet.newFile());
    }
    host.kill();
    host.replaceImage(snapshot);
    host.start();
    Await.until(denied + " is unpinned again", () -> !host.ipfs.holds(denied));
    purge(denied);
    for (String cid : fleet.wanted.keySet()) {
      Await.until(cid + " is not left over", () -> removeIfRevived(host, cid));
    }
  }

  /// A replica that has moved away since the snapshot returns as a pin that only an operator can
  /// tell from a manual one.
  private boolean removeIfRevived(SmallHost host, String cid) throws Exception {
    return !host.ipfs.holds(cid)
        || host.manualPins.contains(cid)
        || Pinset.of(fleet.server).allocations(cid).contains(host.ipfs.id())
        || fleet.command("peer", "other-pins", host.name, "--remove", cid).status() == 0;
  }

  private void purge(String cid) throws Exception {
    Await.until(
        "the purge succeeds",
        () -> fleet.command("denylist", "purge", "--yes"),
        ended -> ended.status() == 0);
    for (SmallHost host : fleet.hosts) {
      assertFalse(host.hasBlock(cid), host.name + " has purged content");
    }
  }

  /// The clone can reach the content, so any work that it receives leaves a pin.
  private void runClone(SmallHost host) throws Exception {
    fleet.verify();
    try (Kubo clone = host.daemon().startClone();
        AgentProcess _ = AgentProcess.start(host.name, fleet.server.admin().base(), clone.api())) {
      fleet.awaitAlert("peer_duplicate");
      if (random.nextBoolean()) {
        Await.until(
            host.name + " is confirmed",
            () -> fleet.server.admin().get("/v1/peers/" + host.ipfs.id()).json(),
            peer -> peer.path("confirmed").asBoolean());
        host.ipfs.agent().kill();
        Thread.sleep(STALL);
        host.ipfs.agent().restart();
      }
      for (int i = 0; i < 3; i++) {
        String content = fleet.newFile();
        clone.add(content.getBytes(UTF_8), "--cid-version=1");
        assertFalse(clone.isPinned(fleet.pin(content, host.ipfs.id())), "the clone has a new pin");
      }
      assertEquals(1, fleet.command("denylist", "purge", "--yes").status());
    }
  }

  /// New pins prefer the host, and have to reach the others.
  private void rejectWrites(SmallHost host) throws Exception {
    fleet.verify();
    // A full host would get no pin, and so never write.
    awaitCollection(host);
    host.setReadOnly(true);
    fleet.pin(fleet.newFile(), host.ipfs.id());
    fleet.awaitAlert("disk_unwritable");
    String later = fleet.pin(fleet.newFile(), host.ipfs.id());
    assertFalse(Pinset.of(fleet.server).allocations(later).contains(host.ipfs.id()));
    host.setReadOnly(false);
    fleet.awaitNoAlert("disk_unwritable");
  }

  private void hideBackup() throws Exception {
    if (!fleet.hasBackup()) {
      return;
    }
    awaitBackedUp();
    fleet.server.kill();
    Path hidden = Files.move(fleet.backup(), directory.resolve("unmounted"));
    Files.createDirectory(fleet.backup());
    fleet.server.restart();
    fleet.pin(fleet.newFile());
    fleet.awaitAlert("content_missing");
    try (Stream<Path> files = Files.list(fleet.backup())) {
      assertEquals(List.of(), files.toList(), "the files in place of the backup");
    }
    Files.delete(fleet.backup());
    Files.move(hidden, fleet.backup());
    awaitBackedUp();
  }

  private void awaitBackedUp() throws Exception {
    for (String cid : fleet.wanted.keySet()) {
      Await.until(
          cid + " is backed up",
          () -> fleet.server.admin().get("/v1/backup/content/pins/" + cid).json(),
          pin -> pin.path("state").asText().equals("stored"));
    }
  }

  /// The embedded store is unavailable exactly when its server is.
  private void stallServer() throws Exception {
    fleet.server.pause();
    Thread.sleep(STALL);
    fleet.server.resume();
  }

  /// All hosts lose power just after a pin and an upload were acknowledged.
  private void failPower() throws Exception {
    fleet.pin(fleet.newFile());
    fleet.upload(fleet.newFile());
    for (SmallHost host : fleet.hosts) {
      host.losePower();
    }
    for (SmallHost host : fleet.hosts) {
      host.start();
    }
  }

  /// Every request expires in 90 days.
  private void jumpClock() throws Exception {
    boolean restart = random.nextBoolean();
    if (restart) {
      fleet.server.kill();
    }
    fleet.setClockAhead(365);
    if (restart) {
      fleet.server.restart();
    }
    fleet.awaitAlert("clock_unconfirmed");
    fleet.verify();
    fleet.setClockAhead(0);
    fleet.awaitNoAlert("clock_unconfirmed");
  }
}
