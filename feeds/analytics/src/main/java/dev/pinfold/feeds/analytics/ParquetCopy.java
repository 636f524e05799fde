package dev.pinfold.feeds.analytics;

import dev.pinfold.base.Disk;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Buffers rows as JSON lines, which DuckDB converts to a Parquet file on each save, at midnight,
/// and when the buffer is full. For a full scan, it loads the keys and digests of all files once.
final class ParquetCopy implements Copy {
  /// DuckDB converts the lines within its memory limit, and the file then passes through the heap.
  private static final long LINES_BYTES_MAX = Math.min(256 << 20, MemoryPool.nativeBytes() / 16);

  /// How often an idle feed records how far its files reach.
  private static final Duration REACH_INTERVAL = Duration.ofMinutes(10);

  private final ParquetFiles files;
  private final ParquetHistory history;
  private final Row.Kind kind;
  private final Path scratch;
  private final Path lines;
  private final Clock clock;
  private final Duck duck;
  private LocalDate day = LocalDate.EPOCH;
  private long lastStamp;
  private int count;
  private long bufferedBytes;

  /// When the files and the lines last had all changes; null if not since this was opened.
  private @Nullable Instant current;

  /// The digests of all rows in the files and the lines during a full scan, otherwise null.
  private @Nullable Digests digests;

  ParquetCopy(ParquetFiles files, Row.Kind kind, Path scratch, Clock clock) throws IOException {
    this.files = files;
    this.kind = kind;
    this.scratch = scratch;
    this.lines = scratch.resolve("rows.ndjson");
    this.clock = clock;
    this.count = files.names().size();
    this.history = new ParquetHistory(files);
    if (files.haveLostSome() && history.lacksCurrentRows()) {
      // The lost rows are written again, but the changes that they had in this month are unknown.
      history.count(month());
      history.save();
    }
    Disk.deleteTree(scratch);
    Disk.makeDirectories(scratch);
    this.duck = new Duck(scratch, 1);
    // DuckDB can limit the bytes of a row group only without this guarantee.
    duck.run("SET preserve_insertion_order = false");
  }

  @Override
  public @Nullable String progress() throws IOException {
    return files.progress();
  }

  @Override
  public void save(String progress, long stamp) throws IOException {
    flush();
    saveHistory();
    files.save(progress, count);
  }

  private YearMonth month() {
    return YearMonth.from(LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC));
  }

  /// Requires that no lines are buffered.
  private void saveHistory() throws IOException {
    if (current != null) {
      history.reached(current);
    }
    history.save();
  }

  @Override
  public void reached(String source, long position) throws IOException {
    Instant now = clock.instant();
    current = now;
    Instant recorded = history.reached();
    boolean newDay =
        recorded != null
            && !recorded.truncatedTo(ChronoUnit.DAYS).equals(now.truncatedTo(ChronoUnit.DAYS));
    boolean outdated = recorded == null || now.isAfter(recorded.plus(REACH_INTERVAL));
    if (newDay || (outdated && bufferedBytes == 0)) {
      flush();
      saveHistory();
    }
    YearMonth month = month();
    if (kind == Row.Kind.PINS && history.needsOpening(month)) {
      flush();
      history.open(month, duck, scratch);
    }
  }

  @Override
  public boolean buffers() {
    return true;
  }

  @Override
  public Map<String, Refusal> write(Batch batch) throws IOException {
    LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
    if (!today.equals(day) || bufferedBytes >= LINES_BYTES_MAX) {
      flush();
    }
    day = today;
    lastStamp = batch.stamp();
    byte[] more = lines(batch);
    Files.write(lines, more, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    bufferedBytes += more.length;
    if (digests != null) {
      digests.add(kind.key(), rowsOf(Files.write(scratch.resolve("batch.ndjson"), more)));
    }
    return Map.of();
  }

  private byte[] lines(Batch batch) {
    return RowJson.bytes(
        json -> {
          for (Row row : batch.rows()) {
            RowJson.line(
                json,
                _ -> {
                  row.columns(json);
                  RowJson.time(
                      "changed",
                      row instanceof PinRow pin ? pin.pin().updated() : clock.instant(),
                      json);
                  json.writeBooleanField("removed", false);
                  json.writeNumberField("stamp", batch.stamp());
                  json.writeNumberField("digest", Digests.of(row));
                });
          }
          for (Map.Entry<String, Instant> removed : batch.removed().entrySet()) {
            RowJson.line(
                json,
                _ -> {
                  json.writeStringField(kind.key(), removed.getKey());
                  // A time in the future would delay all later rows of the key in reports.
                  RowJson.time(
                      "changed",
                      Collections.min(List.of(removed.getValue(), clock.instant())),
                      json);
                  json.writeBooleanField("removed", true);
                  json.writeNumberField("stamp", batch.stamp());
                  json.writeNumberField("digest", 0);
                });
          }
        });
  }

  private String rowsOf(Path ndjson) {
    return "read_ndjson("
        + Duck.file(ndjson)
        + ", hive_partitioning = false, maximum_object_size = 40000000, columns = "
        + ParquetFiles.columns(kind)
        + ")";
  }

  private void flush() throws IOException {
    if (lines.toFile().length() != bufferedBytes) {
      // Saving the progress now would skip these rows permanently.
      throw new IOException("the buffered rows in " + lines + " were changed or deleted");
    }
    if (bufferedBytes > 0) {
      Path file = scratch.resolve("rows.parquet");
      duck.run(
          "COPY (FROM "
              + rowsOf(lines)
              + ") TO "
              + Duck.literal(file)
              + " (FORMAT parquet, COMPRESSION snappy, PARQUET_VERSION v1)");
      files.target().put(files.name(day, lastStamp), Files.readAllBytes(file));
      count++;
      history.count(YearMonth.from(day));
      Files.delete(file);
      Files.delete(lines);
      bufferedBytes = 0;
    }
  }

  private Digests digests() throws IOException {
    if (digests != null) {
      return digests;
    }
    Digests loaded = new Digests(duck);
    for (String name : files.names()) {
      Path file = files.local(name, scratch);
      loaded.add(kind.key(), Duck.rowsOf(List.of(file)));
      if (file.startsWith(scratch)) {
        Files.delete(file);
      }
    }
    if (bufferedBytes > 0) {
      loaded.add(kind.key(), rowsOf(lines));
    }
    // A key whose files were deleted is still in the opening, so its removal must be written too.
    // This digest matches no row, and any row of the key supersedes it.
    for (String name : history.latestOpening()) {
      Path file = files.local(name, scratch);
      loaded.add(
          kind.key(),
          "(SELECT cid, 0 AS stamp, 1 AS digest FROM " + Duck.rowsOf(List.of(file)) + ")");
      if (file.startsWith(scratch)) {
        Files.delete(file);
      }
    }
    loaded.sort();
    digests = loaded;
    return loaded;
  }

  @Override
  public List<Row> differing(List<Row> rows) throws IOException {
    return digests().differing(rows);
  }

  @Override
  public Page<String> keys(@Nullable String after, int max) throws IOException {
    Page<String> page = digests().keys(after, max);
    if (page.next() == null) {
      distrust();
    }
    return page;
  }

  @Override
  public void distrust() throws IOException {
    if (digests != null) {
      digests.drop();
      digests = null;
    }
  }

  @Override
  public void close() throws IOException {
    duck.close();
    Disk.deleteTree(scratch);
  }
}
