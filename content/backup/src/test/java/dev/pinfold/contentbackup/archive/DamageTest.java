package dev.pinfold.contentbackup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backups")
class DamageTest extends SiteFixture {

  @Test
  void sample_corruptByte_replacesOnlyThatPin() throws IOException {
    site.backUp(A, B);
    Site.flipLastByte(site.files(".car").getFirst());
    site.run(50);
    assertEquals(List.of(B.root()), site.archive.damaged(10));
    assertEquals(1, site.archive.status().damagedPacks());
    assertEquals(B.with(all -> all.remove(B.last())).blocks().keySet(), site.read(B.root()));
    site.backUp(B);
    site.settle();
    site.assertStored(A, B);
    assertEquals(List.of(), site.archive.damaged(10));
    assertEquals(0, site.archive.status().damagedPacks());
  }

  @Test
  void sample_smallBackup_isReadOncePerIntervalAlsoAcrossRestarts() throws IOException {
    site.backUp(A);
    long size = Files.size(site.files(".car").getFirst());
    long read = 0;
    for (int second = 0; second < 4 * Site.VERIFY_EVERY.toSeconds(); second++) {
      site.clock.advance(Duration.ofSeconds(1));
      site.settle();
      if (second % 10 == 9) {
        read += site.archive.status().verifiedBytes();
        site.restart();
      }
    }
    assertEquals(4 * size, read);
  }

  @Test
  void sample_missingFileIsPutBack_clearsTheDamage() throws IOException {
    site.backUp(LARGE);
    Path file = site.files(".car").get(1);
    Path away = Files.move(file, directory.resolve("away"));
    site.run(50);
    assertTrue(site.copyOf(LARGE).damaged());
    Files.move(away, file);
    site.run(50);
    assertFalse(site.copyOf(LARGE).damaged());
    site.assertStored(LARGE);
  }

  @Test
  void sample_damagedOrMissingManifest_writesItAgain() throws IOException {
    site.backUp(A);
    Path manifest = site.files(".manifest").getFirst();
    String text = Files.readString(manifest);
    Files.writeString(manifest, text.replace("recursive", "direct"));
    site.run(50);
    assertEquals(text, Files.readString(manifest));
    Files.delete(manifest);
    site.restart();
    assertEquals(text, Files.readString(manifest));
  }

  @Test
  void review_newerDuplicateIsCorrupt_keepsTheOlderCopy() throws IOException {
    site.backUp(A);
    site.backUp(A);
    Site.flipLastByte(site.root.resolve(PackStore.objectName(site.copyOf(A).pack(), 0)));
    site.settle();
    site.run(50);
    site.assertStored(A);
  }

  @Test
  void takedown_inDamagedPack_keepsTheIntactBlocksOfOtherPins() throws IOException {
    site.backUp(A, B);
    Site.flipLastByte(site.files(".car").getFirst());
    site.takeDown(A);
    site.settle();
    assertTrue(site.copyOf(B).damaged());
    site.assertStored(B.with(all -> all.remove(B.last())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "restarted", "claim remains", "during a sync"})
  void step_targetVanishes_writesNothingAndResumesWhenItReturns(String how) throws IOException {
    site.backUp(A, LARGE);
    site.run(25);
    if (how.equals("during a sync")) {
      new ArchiveState(site.services.registry(), site.clock)
          .changeProgress(progress -> progress.syncRequested = true);
    }
    Path away = Files.move(site.root, directory.resolve("away"));
    Files.createDirectory(site.root);
    switch (how) {
      case "restarted" -> site.restart();
      case "during a sync" -> assertFails("backup_not_ready", site::settle);
      case "claim remains" -> {
        Path claim = site.root.resolve("content/about/database");
        Files.createDirectories(site.root.resolve("content/about"));
        Files.copy(away.resolve(site.root.relativize(claim)), claim);
      }
      default -> {}
    }
    List<Path> before = site.files("");
    assertFails("backup_not_ready", site.archive::writer);
    site.run(3 * Site.KEEP_SECONDS);
    assertFails("backup_not_ready", site.archive::takeOver);
    assertFails("backup_not_ready", () -> site.archive.read(A.root(), 0));
    assertTrue(site.archive.status().missing());
    assertEquals(before, site.files(""));

    Disk.deleteTree(site.root);
    Files.move(away, site.root);
    site.run(25);
    assertFalse(site.archive.status().missing());
    assertEquals(List.of(), site.archive.damaged(10));
    site.backUp(B);
    site.assertStored(A, B, LARGE);
  }

  @Test
  void step_onePackOfSeveralIsLost_requestsItsExport() throws IOException {
    site.backUp(A);
    List<Path> lost = List.of(site.files(".car").getFirst(), site.files(".manifest").getFirst());
    site.backUp(B);
    for (Path file : lost) {
      Files.delete(file);
    }
    site.restart();
    assertFalse(site.archive.status().missing());
    assertEquals(List.of(A.root()), site.archive.damaged(10));
  }

  @Test
  void startNew_earlierBackupReturns_findsItsContent() throws IOException {
    site.backUp(A);
    Path unmounted = Files.move(site.root, site.root.resolveSibling("unmounted"));
    site.archive.startNew();
    site.run(120);
    assertNull(site.archive.lookup(A.root()));
    Disk.deleteTree(site.root);
    Files.move(unmounted, site.root);
    site.run(120);
    site.assertStored(A);
  }

  @Test
  void startNew_targetIsEmptied_requestsNewExports() throws IOException {
    site.backUp(A);
    assertFails("backup_not_ready", site.archive::startNew);
    long generation = site.archive.generation();
    Disk.deleteTree(site.root);
    site.archive.startNew();
    site.run(25);
    assertTrue(site.archive.isReady() && site.archive.isWritable());
    assertNull(site.archive.lookup(A.root()));
    assertEquals(List.of(A.root()), site.archive.damaged(10));
    assertNotEquals(generation, site.archive.generation());
    assertEquals(0, site.archive.status().bytes());
  }
}
