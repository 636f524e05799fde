package dev.pinfold.documents.storage;

import dev.pinfold.documents.storage.LogDamage.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the whole write-ahead log before RocksDB does, and distinguishes damage from a torn write.
///
/// RocksDB numbers all writes consecutively. The manifest records the last flushed write, the log
/// continues from there, and [SyncMark] records the last synced write. A gap before that write, or
/// before any readable record, is damage. Unreadable data after it is a write that a crash
/// interrupted and that was never acknowledged.
///
/// Not thread-safe.
final class LogSurvey {

  private static final Pattern LOG = Pattern.compile("\\d+\\.log");

  /// A log, and how much of it counts.
  record Part(Path log, long end) {}

  /// The first place where the log does not go on.
  ///
  /// @param end where the last record before it ends
  /// @param unwritten whether it looks like a page that never reached the disk
  private record Stop(Path log, Kind kind, long place, long end, boolean unwritten) {}

  /// What can be read behind a stop.
  private record Rest(long records, long commits, long lastCommit) {}

  private final List<Path> logs;
  private final SyncMark.Position mark;
  private final List<Part> parts = new ArrayList<>();
  private final @Nullable LogDamage damage;

  private long next;
  private long commit;

  LogSurvey(Path directory, Manifest manifest) throws IOException {
    // First: others may be writing.
    this.mark = SyncMark.read(directory);
    this.logs = logs(directory, manifest.firstLog());
    this.next = manifest.lastSequence() + 1;
    this.damage = judge(read(), manifest.lastSequence() + 1);
  }

  /// The logs in a directory from a number on, in their order.
  static List<Path> logs(Path directory, long first) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> LOG.matcher(file.getFileName().toString()).matches())
          .filter(file -> number(file) >= first)
          .sorted((a, b) -> Long.compare(number(a), number(b)))
          .toList();
    }
  }

  static long number(Path file) {
    String name = file.getFileName().toString();
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  /// What is wrong; null if all that was synced is there.
  @Nullable LogDamage damage() {
    return damage;
  }

  /// Whether anything was ever written, as far as is known here.
  boolean hasWrites() {
    return next > 1;
  }

  /// The logs of which only a part counts, with that part. If nothing is damaged, what is behind
  /// was never synced.
  List<Part> parts() {
    return parts;
  }

  /// Reads up to the first place where the log does not go on.
  private @Nullable Stop read() throws IOException {
    boolean begun = false;
    Stop stop = null;
    for (Path log : logs) {
      try (LogReader in = new LogReader(log)) {
        long end = 0;
        while (in.next()) {
          LoggedBatch batch = batch(in);
          if (batch == null || batch.first() > next) {
            Kind kind = batch == null ? Kind.CHANGED : Kind.GAP;
            return stop == null ? new Stop(log, kind, end, end, false) : stop;
          }
          // An end that a crash left may be followed by what was written after it.
          stop = null;
          next = begun ? Math.max(next, batch.next()) : batch.next();
          begun = true;
          commit = Math.max(commit, batch.lastCommit());
          end = in.end();
        }
        if (!in.isComplete()) {
          parts.add(new Part(log, end));
          if (stop == null) {
            Kind kind = in.isCutOff() ? Kind.CUT : Kind.CHANGED;
            stop = new Stop(log, kind, in.place(), end, in.isUnwritten());
          }
          if (in.nextReadable()) {
            return stop;
          }
        }
      }
    }
    return stop;
  }

  private static @Nullable LoggedBatch batch(LogReader in) {
    try {
      return LoggedBatch.read(in.record(), in.length());
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private @Nullable LogDamage judge(@Nullable Stop stop, long behindTables) throws IOException {
    next = Math.max(next, behindTables);
    // If the mark is damaged, what is missing may have been synced.
    boolean lost = mark.readable() ? mark.sequence() >= next : stop != null;
    if (stop == null) {
      Path last = logs.isEmpty() ? null : logs.getLast();
      long end = last == null ? 0 : Files.size(last);
      return lost ? new LogDamage(last, Kind.CUT, end, commit, mark.commit(), 0) : null;
    }
    Rest rest = rest(stop);
    int at = logs.indexOf(stop.log());
    parts.removeIf(part -> logs.indexOf(part.log()) >= at);
    parts.add(new Part(stop.log(), stop.end()));
    logs.subList(at + 1, logs.size()).forEach(log -> parts.add(new Part(log, 0)));
    if (!lost && (stop.unwritten() || rest.records() == 0)) {
      return null;
    }
    return new LogDamage(
        stop.log(),
        stop.kind(),
        stop.place(),
        commit,
        Math.max(rest.lastCommit(), mark.commit()),
        rest.commits());
  }

  private Rest rest(Stop stop) throws IOException {
    long records = 0;
    long commits = 0;
    long last = 0;
    for (Path log : logs.subList(logs.indexOf(stop.log()), logs.size())) {
      try (LogReader in = new LogReader(log)) {
        while (in.next() || in.nextReadable()) {
          if (log.equals(stop.log()) && in.end() <= stop.end()) {
            continue;
          }
          records++;
          LoggedBatch batch = batch(in);
          if (batch != null && batch.lastCommit() > 0) {
            commits += batch.lastCommit() - batch.firstCommit() + 1;
            last = batch.lastCommit();
          }
        }
      }
    }
    return new Rest(records, commits, last);
  }
}
