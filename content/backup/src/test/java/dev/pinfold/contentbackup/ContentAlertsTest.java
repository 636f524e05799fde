package dev.pinfold.contentbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.contentbackup.ContentBackup.Backlog;
import dev.pinfold.contentbackup.archive.ArchiveStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContentAlertsTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final ArchiveStatus ARCHIVE =
      new ArchiveStatus("/content", true, false, true, null, 0, 0, 0, 0, 0);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an empty backlog,                 , 600,        , false",
    "a new pin after an idle day,     9, 600,        , false",
    "no progress,                    10,  10,        , true",
    "no progress ever,               10,    ,        , true",
    "progress under a wrong clock,   10, -99,        , true",
    "a long backfill,               600,   1,        , false",
    "a recent failure among others,  59,   1, invalid, false",
    "a lasting failure among others, 60,   1, invalid, true"
  })
  void backlogStallsOnlyWithoutProgressOrWithALastingFailure(
      String condition,
      @Nullable Long oldest,
      @Nullable Long progressed,
      @Nullable String error,
      boolean stalled) {
    Backlog backlog =
        new Backlog(
            oldest == null ? 0 : 1,
            0,
            minutesAgo(oldest),
            minutesAgo(progressed),
            false,
            0,
            0,
            error,
            null,
            null);
    assertEquals(
        stalled ? Set.of("content_stalled") : Set.of(),
        ContentAlerts.of(ARCHIVE, backlog, NOW, null).keySet(),
        condition);
  }

  @Test
  void alertsGiveTheReasonsOfPinsThatCannotBeStored() {
    Backlog backlog = new Backlog(1, 0, NOW, NOW, false, 0, 2, null, "disk full", "bad codec");
    Map<String, String> alerts = ContentAlerts.of(ARCHIVE, backlog, NOW, null);
    assertEquals(Set.of("content_failing", "content_unverifiable"), alerts.keySet());
    assertEquals("disk full", alerts.get("content_failing"));
    assertTrue(alerts.getOrDefault("content_unverifiable", "").endsWith("bad codec"));
  }

  private static @Nullable Instant minutesAgo(@Nullable Long minutes) {
    return minutes == null ? null : NOW.minus(Duration.ofMinutes(minutes));
  }
}
