package dev.pinfold.contentbackup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Gives each test a [Site] and sample content.
abstract class SiteFixture {
  static final SampleDag A = SampleDag.small(1);
  static final SampleDag B = SampleDag.small(2);
  static final SampleDag C = SampleDag.small(3);
  static final SampleDag LARGE = SampleDag.large(4);

  @TempDir Path directory;
  Site site;

  @BeforeEach
  void open() {
    site = new Site(directory);
  }

  @AfterEach
  void close() {
    site.close();
  }

  static void assertFails(String code, Runnable action) {
    assertEquals(code, assertThrows(ProblemException.class, action::run).problem().code());
  }
}
