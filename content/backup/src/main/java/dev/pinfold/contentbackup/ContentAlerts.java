package dev.pinfold.contentbackup;

import dev.pinfold.contentbackup.archive.ArchiveStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Derives the alerts of the content backup from its state.
public final class ContentAlerts {
  public static final String FAILING = "content_failing";
  private static final String MISSING = "content_missing";
  private static final String READ_ONLY = "content_read_only";
  private static final String STALLED = "content_stalled";
  private static final String NO_EXPORTER = "content_no_exporter";
  private static final String UNVERIFIABLE = "content_unverifiable";
  private static final String DAMAGED = "content_damaged";
  public static final List<String> NAMES =
      List.of(FAILING, MISSING, READ_ONLY, STALLED, NO_EXPORTER, UNVERIFIABLE, DAMAGED);

  private static final Duration STALL = Duration.ofMinutes(10);
  private static final Duration STALL_OF_ONE_PIN = Duration.ofHours(1);

  private ContentAlerts() {}

  /// Returns the messages of the firing alerts, by name.
  ///
  /// @param failure the last failure of the background work, or null
  public static Map<String, String> of(
      ArchiveStatus archive, ContentBackup.Backlog backlog, Instant now, @Nullable String failure) {
    Map<String, String> alerts = new LinkedHashMap<>();
    put(alerts, FAILING, failure == null ? backlog.writeError() : failure);
    if (archive.missing()) {
      put(alerts, MISSING, archive.obstacle());
    } else if (failure == null && archive.ready()) {
      put(alerts, READ_ONLY, archive.obstacle());
    }
    if (isStalled(backlog, now)) {
      alerts.put(
          STALLED,
          "a pin has waited "
              + age(backlog, now).toMinutes()
              + " minutes for its content backup"
              + (backlog.lastError() == null ? "" : "; last error: " + backlog.lastError()));
    }
    putCount(
        alerts,
        NO_EXPORTER,
        // Until the index is ready, pins that are backed up seem to wait.
        archive.ready() ? backlog.withoutExporter() : 0,
        "pins that are not backed up, because no live holder has an agent that can export");
    putCount(
        alerts,
        UNVERIFIABLE,
        backlog.unverifiable(),
        "pins that are not backed up, because their blocks cannot be verified");
    if (backlog.unverifiableReason() != null) {
      alerts.computeIfPresent(
          UNVERIFIABLE, (_, count) -> count + "; for example " + backlog.unverifiableReason());
    }
    putCount(
        alerts,
        DAMAGED,
        archive.damagedPacks(),
        "damaged packs in the content backup that are not replaced yet");
    return alerts;
  }

  /// Returns the waiting time of the oldest pin, or zero if none waits.
  public static Duration age(ContentBackup.Backlog backlog, Instant now) {
    Instant oldest = backlog.oldest();
    return oldest == null || oldest.isAfter(now) ? Duration.ZERO : Duration.between(oldest, now);
  }

  /// A long backfill is no stall, but the progress of other pins must not hide one that fails.
  private static boolean isStalled(ContentBackup.Backlog backlog, Instant now) {
    Duration age = age(backlog, now);
    Instant progressed = backlog.progressed();
    if (progressed == null || Duration.between(progressed, now).abs().compareTo(STALL) >= 0) {
      return age.compareTo(STALL) >= 0;
    }
    return backlog.lastError() != null && age.compareTo(STALL_OF_ONE_PIN) >= 0;
  }

  private static void put(Map<String, String> alerts, String name, @Nullable String text) {
    if (text != null) {
      alerts.put(name, text);
    }
  }

  private static void putCount(
      Map<String, String> alerts, String name, long count, String subject) {
    if (count > 0) {
      alerts.put(name, subject + ": " + count);
    }
  }
}
