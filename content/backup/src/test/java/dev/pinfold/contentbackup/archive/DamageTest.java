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
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

  @Test
  void step_targetIsEmptied_requestsNewExports() throws IOException {
    site.backUp(A);
    long generation = site.archive.generation();
    Disk.deleteTree(site.root);
    site.run(25);
    assertNull(site.archive.lookup(A.root()));
    assertEquals(List.of(A.root()), site.archive.damaged(10));
    assertNotEquals(generation, site.archive.generation());
    assertEquals(0, site.archive.status().bytes());
  }
}
