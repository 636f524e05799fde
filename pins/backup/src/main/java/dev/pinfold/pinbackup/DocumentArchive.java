package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Timeline;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The archives of documents. Each is a folder in the archive of the pins.
public enum DocumentArchive {
  /// The files and the journal of a single server's document database.
  LOCAL("local-documents"),
  /// The logical archive of a sharded cluster.
  SHARDED("sharded-documents");

  private final String folder;

  DocumentArchive(String folder) {
    this.folder = folder;
  }

  /// Returns this archive, given that of the pins.
  public Archive in(Archive pins) {
    return pins.within(folder);
  }

  /// Returns the kinds that have a base backup.
  public static List<DocumentArchive> usedIn(Archive pins) {
    return Stream.of(values()).filter(kind -> !kind.in(pins).timeline().isEmpty()).toList();
  }

  /// Returns the kind that was written last before a restore point, or null if none covers it.
  public static @Nullable DocumentArchive at(Archive pins, Moment moment) {
    DocumentArchive found = null;
    Instant latest = Instant.MIN;
    for (DocumentArchive kind : values()) {
      for (Timeline.Stretch window : kind.in(pins).timeline().stretches(moment)) {
        if (window.from().isAfter(latest)) {
          latest = window.from();
          found = kind;
        }
      }
    }
    return found;
  }
}
