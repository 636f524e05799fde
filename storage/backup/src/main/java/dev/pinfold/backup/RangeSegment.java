package dev.pinfold.backup;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// An object with the archived changes of one range of keys, which its holder has written. It
/// becomes a part of the [ChangeArchive] when a segment lists it.
///
/// @param level with `index`, identifies the range
public record RangeSegment(int level, int index, long after, long last) {
  private static final String ROOT = "change-ranges";
  private static final long HOUR_MICROS = TimeUnit.HOURS.toMicros(1);

  /// The objects of each hour have a folder, so that no listing grows with the retention.
  private static final int FOLDERS = 1_024;

  static Archive folders(Archive archive) {
    return archive.within(ROOT);
  }

  /// Returns the folders of the objects that end in a period.
  static Stream<String> foldersOf(long after, long last) {
    return LongStream.rangeClosed(after / HOUR_MICROS, last / HOUR_MICROS)
        .limit(FOLDERS)
        .mapToObj(RangeSegment::folder);
  }

  private static String folder(long hour) {
    return Long.toString(hour % FOLDERS);
  }

  static Optional<RangeSegment> parse(String name) {
    return Names.numbers(name, 4).map(n -> new RangeSegment((int) n[0], (int) n[1], n[2], n[3]));
  }

  String name() {
    return Names.of(folder(last / HOUR_MICROS), level, index, after, last);
  }
}
