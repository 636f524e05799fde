package dev.pinfold.backup;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The changes of a keyspace between its [exports][Export]. Each is a line of text with a number,
/// which is its time in microseconds since 1970. A segment has all lines of a range of numbers. It
/// contains them, or lists the [RangeSegment]s that do.
///
/// Thread-safe. Only one server should append at a time, but a late write of another one is
/// harmless: overlapping segments contain the same changes.
public final class ChangeArchive {
  private static final String FOLDER = "changes";
  private static final String HEAD = "about/changes";

  /// The extent of the newest unbroken sequence of segments.
  ///
  /// @param origin the number after which it starts
  /// @param end the end of its last segment
  /// @param covered the number up to which nothing has changed since `end`
  public record Head(long origin, long end, long covered) {}

  /// Reads changes from the store.
  public interface Source {
    /// Passes some changes after a number to a thread-safe sink, and returns the number up to which
    /// they are complete. A restore applies them in this order.
    long read(long after, ObjLongConsumer<byte[]> sink);
  }

  /// Selects periods of changes by their bounds.
  interface Periods {
    boolean contains(long after, long last);
  }

  /// The result of reading changes.
  ///
  /// @param compressed null if there were none
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Lot(long last, byte @Nullable [] compressed) {}

  /// @param divided whether it lists [RangeSegment]s
  private record Segment(long after, long last, boolean divided) {
    static Optional<Segment> parse(String name) {
      return Names.numbers(name, 2)
          .or(() -> Names.numbers(name, 3))
          .map(n -> new Segment(n[0], n[1], n.length == 3));
    }

    String name() {
      return divided ? Names.of(FOLDER, after, last, 1) : Names.of(FOLDER, after, last);
    }
  }

  private final Archive archive;
  private final InstantSource clock;

  public ChangeArchive(Archive archive) {
    this(archive, InstantSource.system());
  }

  ChangeArchive(Archive archive, InstantSource clock) {
    this.archive = archive;
    this.clock = clock;
  }

  public static long numberOf(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }

  public static Instant timeOf(long number) {
    return Instant.EPOCH.plus(number, ChronoUnit.MICROS);
  }

  /// Returns the head, or null if it is missing or damaged.
  public @Nullable Head head() {
    long[] numbers = Names.read(archive, HEAD, 3);
    return numbers == null ? null : new Head(numbers[0], numbers[1], numbers[2]);
  }

  /// Starts a new sequence. Only later exports can be continued with it.
  public Head restart(long origin) {
    return save(new Head(origin, origin, origin));
  }

  private Head save(Head head) {
    Names.write(archive, HEAD, head.origin(), head.end(), head.covered());
    return head;
  }

  /// Archives changes until a number is reached or one segment is full.
  public Head append(Head head, long target, Source source) throws IOException {
    Lot lot = read(head.covered(), target, source);
    return append(head, new Segment(head.end(), lot.last(), false), lot.compressed());
  }

  /// Archives the changes up to a number from the objects of all ranges.
  ///
  /// @param parts contain each change after the head exactly once, and those of one range in order
  public Head append(Head head, long last, List<RangeSegment> parts) {
    String names = parts.stream().map(part -> part.name() + "\n").collect(Collectors.joining());
    return append(
        head,
        new Segment(head.end(), last, true),
        parts.isEmpty() ? null : names.getBytes(StandardCharsets.UTF_8));
  }

  private Head append(Head head, Segment segment, byte @Nullable [] content) {
    if (content == null) {
      return save(new Head(head.origin(), head.end(), segment.last()));
    }
    archive.put(segment.name(), content);
    return save(new Head(head.origin(), segment.last(), segment.last()));
  }

  /// Stores the changes of one range until a number is reached or one object is full.
  ///
  /// @param written receives the object, unless there were no changes
  /// @return the number up to which the changes are stored
  public long write(
      int level, int index, long after, long target, Source source, Consumer<RangeSegment> written)
      throws IOException {
    Lot lot = read(after, target, source);
    byte[] compressed = lot.compressed();
    if (compressed != null) {
      RangeSegment part = new RangeSegment(level, index, after, lot.last());
      RangeSegment.folders(archive).put(part.name(), compressed);
      written.accept(part);
    }
    return lot.last();
  }

  private Lot read(long after, long target, Source source) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    AtomicLong bytes = new AtomicLong();
    long position = after;
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new ZstdOutputStream(compressed)))) {
      while (position < target && bytes.get() < Chunk.BYTES) {
        Archive.stopIfInterrupted();
        position =
            source.read(position, (line, number) -> bytes.addAndGet(write(out, line, number)));
      }
    }
    return new Lot(position, bytes.get() == 0 ? null : compressed.toByteArray());
  }

  private synchronized int write(DataOutputStream out, byte[] line, long number) {
    try {
      out.writeLong(number);
      out.writeInt(line.length);
      out.write(line);
      return line.length;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot compress a change", e);
    }
  }

  private List<Segment> segments() {
    return archive.list(FOLDER).keySet().stream()
        .flatMap(name -> Segment.parse(name).stream())
        .sorted(Comparator.comparingLong(Segment::after))
        .toList();
  }

  /// Returns the segments that continue a number without a gap, as far as another one.
  private static List<Segment> route(List<Segment> segments, long after, long last) {
    List<Segment> route = new ArrayList<>();
    long position = after;
    for (Segment segment : segments) {
      if (position < last && segment.after() <= position && segment.last() > position) {
        route.add(segment);
        position = segment.last();
      }
    }
    return route;
  }

  /// Returns how far some segments continue a number, at most to `last`.
  private static long reach(
      @Nullable Head head,
      List<Segment> segments,
      long after,
      long last,
      Predicate<Segment> intact) {
    long position = after;
    for (Segment segment : route(segments, after, last)) {
      if (!intact.test(segment)) {
        return position;
      }
      position = segment.last();
    }
    return Math.min(
        last,
        head != null && position >= head.end() ? Math.max(position, head.covered()) : position);
  }

  /// Returns the latest time up to a restore point that an export and the intact changes after it
  /// can restore.
  ///
  /// @param warnings receives a message if changes before the restore point are unavailable
  /// @throws ProblemException `backup_time_ambiguous`
  public Instant reach(Export export, Moment moment, Consumer<String> warnings) {
    if (!export.hasExactEnd(archive)) {
      return export.ended();
    }
    if (moment.isTimed()) {
      new ClockSetbacks(archive, clock)
          .requireUnambiguous(moment.millis(), cut(export, moment.micros()));
    }
    Head head = head();
    long wanted = moment.micros();
    long ended = numberOf(export.ended());
    long reached = reach(head, segments(), ended, wanted, each -> isIntact(each, ended, wanted));
    if (reached < Math.min(wanted, head == null ? wanted : head.covered())) {
      warnings.accept(
          "the archived changes after " + timeOf(reached) + " are pruned, missing or damaged");
    }
    // A restore point has whole milliseconds, so that a second attempt can select the same one.
    return timeOf(reached).truncatedTo(ChronoUnit.MILLIS);
  }

  private boolean isIntact(Segment segment, long after, long last) {
    byte[] content = archive.intact(segment.name());
    return content != null
        && (!segment.divided()
            || listed(content, after, last)
                .allMatch(name -> RangeSegment.folders(archive).intact(name) != null));
  }

  /// Returns a segment's objects that overlap a period. Pruning may have deleted the others.
  private static Stream<String> listed(byte[] content, long after, long last) {
    return new String(content, StandardCharsets.UTF_8)
        .lines()
        .filter(name ->
            RangeSegment.parse(name)
                .map(part -> part.last() > after && part.after() < last)
                .orElse(true));
  }

  /// Returns the bounds of the segment that has a number. A segment covers a few seconds of
  /// changes.
  private ClockSetbacks.Cut cut(Export export, long number) {
    long included = numberOf(export.ended());
    for (Segment segment : segments()) {
      if (segment.last() > number) {
        return new ClockSetbacks.Cut(Math.ceilDiv(included, 1_000), segment.last() / 1_000);
      }
      included = Math.max(included, segment.last());
    }
    return new ClockSetbacks.Cut(Math.ceilDiv(included, 1_000), null);
  }

  /// Returns the latest restore point of each export. It reads no segment, so it assumes that all
  /// are intact.
  public List<Instant> listedReach(List<Export> exports) {
    Head head = head();
    List<Segment> segments = segments();
    List<Instant> times = new ArrayList<>();
    for (Export export : exports) {
      long reached = reach(head, segments, numberOf(export.ended()), Long.MAX_VALUE, _ -> true);
      times.add(
          export.hasExactEnd(archive)
              ? timeOf(reached).truncatedTo(ChronoUnit.MILLIS)
              : export.ended());
    }
    return times;
  }

  /// Opens the lines after one number and up to another.
  ///
  /// @throws ProblemException `backup_damaged` if a segment is missing
  public InputStream open(long after, long last) {
    return new Lines(completeRoute(after, last).iterator(), after, last);
  }

  /// Returns a number up to `last` after which nothing changed until `last`.
  ///
  /// @throws ProblemException `backup_damaged` if a segment is missing
  long end(long after, long last) {
    List<Segment> route = completeRoute(after, last);
    return route.isEmpty() ? after : Math.min(last, route.getLast().last());
  }

  private List<Segment> completeRoute(long after, long last) {
    Head head = head();
    List<Segment> route = route(segments(), after, last);
    long end = route.isEmpty() ? after : route.getLast().last();
    if (end < last && (head == null || end < head.end())) {
      throw Archive.damaged("the changes after " + timeOf(end) + " are missing");
    }
    return route;
  }

  /// Decompresses one segment at a time, and protects the others from pruning.
  private final class Lines extends InputStream {
    private final Hold hold = new Hold(archive, InstantSource.system());
    private final Iterator<Segment> route;
    private final long last;
    private long after;
    private long segmentEnd;
    private Iterator<String> parts = Collections.emptyIterator();
    private DataInputStream segment = new DataInputStream(nullInputStream());
    private InputStream line = nullInputStream();
    private final long start;

    Lines(Iterator<Segment> route, long after, long last) {
      this.route = route;
      this.start = after;
      this.segmentEnd = after;
      this.last = last;
    }

    private void decompress(byte[] object) throws IOException {
      segment.close();
      segment = new DataInputStream(new ZstdInputStream(new ByteArrayInputStream(object)));
    }

    private InputStream line() throws IOException {
      while (line.available() == 0) {
        byte[] first = segment.readNBytes(Long.BYTES);
        if (first.length > 0) {
          long number = ByteBuffer.wrap(first).getLong();
          byte[] bytes = segment.readNBytes(segment.readInt());
          if (number > after && number <= Math.min(last, segmentEnd)) {
            line = new ByteArrayInputStream(bytes);
          }
        } else if (parts.hasNext()) {
          decompress(RangeSegment.folders(archive).require(parts.next()));
        } else if (route.hasNext()) {
          Segment next = route.next();
          byte[] content = archive.require(next.name());
          after = segmentEnd;
          segmentEnd = next.last();
          if (next.divided()) {
            parts = listed(content, start, last).iterator();
          } else {
            decompress(content);
          }

        } else {
          break;
        }
      }
      return line;
    }

    @Override
    public int read() throws IOException {
      return line().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return line().read(into, offset, length);
    }

    @Override
    public void close() throws IOException {
      hold.close();
      segment.close();
    }
  }

  /// Returns the sizes of some segments, by name.
  SortedMap<String, Long> select(Periods periods) {
    SortedMap<String, Long> sizes = archive.list(FOLDER);
    sizes
        .keySet()
        .removeIf(name ->
            Segment.parse(name)
                .filter(each -> periods.contains(each.after(), each.last()))
                .isEmpty());
    return sizes;
  }

  /// Visits some [RangeSegment]s from the hours of some segments, folder by folder.
  ///
  /// @param action receives an archive, and sizes by the names in it
  void forEachPart(
      Collection<String> segments,
      Periods periods,
      BiConsumer<Archive, SortedMap<String, Long>> action) {
    Archive folders = RangeSegment.folders(archive);
    segments.stream()
        .flatMap(name -> Segment.parse(name).stream())
        .flatMap(segment -> RangeSegment.foldersOf(segment.after(), segment.last()))
        .distinct()
        .forEach(folder -> {
          SortedMap<String, Long> sizes = folders.list(folder);
          sizes
              .keySet()
              .removeIf(name ->
                  RangeSegment.parse(name)
                      .filter(each -> periods.contains(each.after(), each.last()))
                      .isEmpty());
          action.accept(folders, sizes);
        });
  }
}
