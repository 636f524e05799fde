package dev.pinfold.feeds.analytics;

import dev.pinfold.base.Disk;
import dev.pinfold.feeds.RowJson;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The manifest of a Parquet feed's history: how far its files reach, how many were written in each
/// month, and which months have an *opening*. An opening is a snapshot of all rows at the start of
/// a month. It replaces the earlier files in a report if some of them were deleted.
///
/// Not thread-safe.
final class ParquetHistory {

  private static final String OPENINGS = "_openings";

  /// The stored form. The keys are months, such as `2026-11`.
  ///
  /// @param reachedMillis all changes before this time are in the files; 0 if unknown
  /// @param files the number of files written
  /// @param openings the number of files of each opening
  record Manifest(long reachedMillis, Map<String, Integer> files, Map<String, Integer> openings) {}

  private final ParquetFiles files;
  private final TreeMap<String, Integer> written = new TreeMap<>();
  private final TreeMap<String, Integer> openings = new TreeMap<>();
  private long reachedMillis;

  ParquetHistory(ParquetFiles files) throws IOException {
    this.files = files;
    byte[] json = files.target().get(name());
    if (json != null) {
      Manifest manifest = RowJson.read(json, Manifest.class);
      reachedMillis = manifest.reachedMillis();
      written.putAll(manifest.files());
      openings.putAll(manifest.openings());
    }
    // Older versions, or a crash before the manifest was saved, leave files that it does not count.
    present(files.names()).forEach((month, count) -> written.merge(month, count, Math::max));
  }

  private String name() {
    return "_feeds/" + files.folder() + ".history";
  }

  void save() throws IOException {
    files.target().put(name(), RowJson.write(new Manifest(reachedMillis, written, openings)));
  }

  /// Returns the time before which the files contain all changes, or null if it is unknown.
  @Nullable Instant reached() {
    return reachedMillis == 0 ? null : Instant.ofEpochMilli(reachedMillis);
  }

  void reached(Instant time) {
    reachedMillis = time.toEpochMilli();
  }

  /// Counts a file of a month.
  void count(YearMonth month) {
    written.merge(month.toString(), 1, Integer::sum);
  }

  private String monthOf(String name) {
    int start = files.folder().length() + 1;
    return name.substring(start, start + "YYYY-MM".length());
  }

  private Map<String, Integer> present(List<String> names) {
    Map<String, Integer> present = new HashMap<>();
    names.forEach(name -> present.merge(monthOf(name), 1, Integer::sum));
    return present;
  }

  /// Returns the latest month that lacks files, or an empty string.
  private String lastDamaged(List<String> names) {
    Map<String, Integer> present = present(names);
    return written.descendingKeySet().stream()
        .filter(month -> present.getOrDefault(month, 0) < written.getOrDefault(month, 0))
        .findFirst()
        .orElse("");
  }

  /// Returns whether files are missing that no opening replaces.
  boolean lacksCurrentRows() throws IOException {
    String damaged = lastDamaged(files.names());
    return !damaged.isEmpty() && intactOpenings().higher(damaged) == null;
  }

  /// The files for a report.
  ///
  /// @param lacking the latest month with missing files, if that affects the report; otherwise null
  record Selection(List<String> names, @Nullable String lacking) {}

  /// Selects the files for a report that starts in this month.
  Selection select(YearMonth first) throws IOException {
    List<String> names = files.names();
    String damaged = lastDamaged(names);
    if (damaged.isEmpty()) {
      return new Selection(names, null);
    }
    String opening = intactOpenings().higher(damaged);
    // A later opening also serves the months before it in which no file was written.
    String firstWritten = written.ceilingKey(first.toString());
    if (opening == null || (firstWritten != null && firstWritten.compareTo(opening) < 0)) {
      return new Selection(names, damaged);
    }
    return new Selection(since(opening, names), null);
  }

  /// Returns the files of an opening, and those of its month and all later ones.
  private List<String> since(String opening, List<String> names) {
    return Stream.concat(
            parts(opening).stream(),
            names.stream().filter(name -> monthOf(name).compareTo(opening) >= 0))
        .toList();
  }

  private List<String> parts(String month) {
    return IntStream.range(0, openings.getOrDefault(month, 0))
        .mapToObj(part -> partName(month, part))
        .toList();
  }

  private String partName(String month, int part) {
    return OPENINGS + "/" + files.folder() + "." + month + "." + part + ".parquet";
  }

  private TreeSet<String> intactOpenings() throws IOException {
    Set<String> present = files.target().list(OPENINGS).keySet();
    return openings.keySet().stream()
        .filter(month -> present.containsAll(parts(month)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the files of the latest opening.
  List<String> latestOpening() throws IOException {
    TreeSet<String> intact = intactOpenings();
    return intact.isEmpty() ? List.of() : parts(intact.last());
  }

  /// Returns whether a month has no opening yet, although files precede it.
  boolean needsOpening(YearMonth month) {
    return !openings.containsKey(month.toString()) && written.lowerKey(month.toString()) != null;
  }

  /// Writes the opening of a month. It reads only the previous opening and the files since then.
  void open(YearMonth yearMonth, Duck duck, Path scratch) throws IOException {
    String month = yearMonth.toString();

    List<String> earlier =
        files.names().stream().filter(name -> monthOf(name).compareTo(month) < 0).toList();
    String previous = intactOpenings().lower(month);
    Path work = Files.createDirectories(scratch.resolve("opening"));
    List<Path> sources = new ArrayList<>();
    for (String name : previous == null ? earlier : since(previous, earlier)) {
      sources.add(files.local(name, work));
    }
    Path out = Files.createDirectories(work.resolve("out"));
    if (!sources.isEmpty()) {
      String rows = Duck.rowsOf(sources);
      duck.run(
          "COPY (FROM "
              + rows
              + " SEMI JOIN (SELECT cid, max(stamp) AS stamp FROM "
              + rows
              + " GROUP BY cid) USING (cid, stamp) WHERE NOT removed) TO "
              + Duck.literal(out)
              + " (FORMAT parquet, COMPRESSION snappy, ROW_GROUP_SIZE_BYTES '16MB', FILE_SIZE_BYTES '32MB')");
    }
    int count = 0;
    try (DirectoryStream<Path> parts = Files.newDirectoryStream(out)) {
      for (Path part : parts) {
        files.target().put(partName(month, count++), Files.readAllBytes(part));
      }
    }
    Disk.deleteTree(work);
    openings.put(month, count);
    save();
  }
}
