package dev.pinfold.contentbackup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.service.RestoreMark;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backups")
class OwnershipTest extends SiteFixture {
  private static final int LONG = 3 * Site.KEEP_SECONDS;

  @Test
  void step_anotherCluster_onlyReadsUntilItTakesOver() throws IOException {
    site.backUp(A, LARGE);
    try (Site other = new Site(directory, "second", "other cluster", null)) {
      other.run(LONG);
      other.assertStored(A, LARGE);
      assertFails("backup_not_ready", other.archive::writer);
      other.pin(A.root());
      other.archive.takeOver();
      other.run(Site.KEEP_SECONDS);
      other.assertStored(A, LARGE);

      // The former owner has not noticed the takeover yet.
      site.takeDown(A);
      assertFails("backup_in_use", site::settle);
      assertFalse(site.archive.isWritable());
      other.run(LONG);
      other.assertStored(A);
    }
  }

  @Test
  void takeOver_ownerIsRunning_isRejected() throws IOException {
    site.backUp(A);
    try (Site other = new Site(directory, "second", "other cluster", null)) {
      other.settle();

      assertFails("backup_in_use", other.archive::takeOver);

      other.run(LONG);
      assertFalse(other.archive.isWritable());
      site.assertStored(A);
    }
  }

  @Test
  void step_testCopy_writesNothingAndFollowsRewrites() throws IOException {
    site.backUp(A, B);
    try (Site copy = new Site(directory, "copy", "cluster", null)) {
      copy.target.pointsLeft = 0;
      copy.markRestored(RestoreMark.Role.TEST_COPY);
      copy.services.work().restoreMark().releaseUnpins();
      copy.run(LONG);
      assertFails("backup_of_another_timeline", copy.archive::takeOver);
      copy.assertStored(A, B);
      site.takeDown(A);
      site.settle();
      assertEquals(Set.of(), copy.read(B.root()));
      copy.settle();
      copy.assertStored(B);
      assertNull(copy.archive.lookup(A.root()));
    }
  }

  @Test
  void step_restoredStore_restartsRetentionWhenUnpinsAreReleased() throws IOException {
    site.backUp(A);
    site.unpin(A);
    site.run(Site.KEEP_SECONDS);
    site.markRestored(RestoreMark.Role.REPLACEMENT);
    site.run(LONG);
    site.backUp(B);
    site.services.work().restoreMark().releaseUnpins();
    site.run(Site.KEEP_SECONDS);
    site.assertStored(A, B);
    site.run(50);
    site.assertStored(B);
  }

  @Test
  void step_replacementWhileTheOriginalRuns_staysBarred() throws IOException {
    site.backUp(A);
    try (Site copy = new Site(directory, "copy", "cluster", null)) {
      copy.markRestored(RestoreMark.Role.REPLACEMENT);
      copy.services.work().restoreMark().releaseUnpins();
      site.run(50);
      copy.run(LONG);
      assertFalse(copy.archive.isWritable());
      site.assertStored(A);
      // The original was idle, so its lease ends only a minute after the first attempt.
      assertThrows(ProblemException.class, copy.archive::takeOver);
      copy.run(75);
      copy.archive.takeOver();
      assertTrue(copy.archive.isWritable());
    }
  }

  @Test
  void step_twoServersOfOneStore_shareTheStateAndFailOver() throws IOException {
    site.settle();
    ContentArchive first = site.archive;
    site.restart();
    ContentArchive second = site.archive;
    site.archive = first;
    site.backUp(A, B);
    second.step();
    assertEquals(2, second.status().pins());
    site.takeDown(A);
    site.run(150);
    site.assertStored(B);
  }

  @Test
  void step_replacementWithFullTarget_stillRestores() throws IOException {
    site.backUp(A);
    site.archive.close();
    try (Site next = new Site(directory, "next", "cluster", null)) {
      next.target.full = true;
      next.markRestored(RestoreMark.Role.REPLACEMENT);
      assertFalse(next.archive.isWritable());
      next.assertReadable(A);
    }
  }

  @Test
  void takeOver_wrongKey_leavesTheClaim() {
    site.backUp(A);
    try (Site other = new Site(directory, "second", "other cluster", new byte[32])) {
      assertFails("backup_key", other::settle);
      assertFails("backup_key", other.archive::takeOver);
      assertFalse(other.archive.isReady());
    }
    site.run(25);
    assertTrue(site.archive.isWritable());
  }
}
