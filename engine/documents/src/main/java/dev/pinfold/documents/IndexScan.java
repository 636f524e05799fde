package dev.pinfold.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A range scan of an index: it selects the entries with given leading values and optional bounds
/// on the next value. It costs one seek plus one step per entry. It reads no documents and bypasses
/// the query planner.
///
/// ```java
/// try (IndexCursor pins =
///     view.entries("pins", "by owner and time").equal("o1").lessThan(1_700_000_000L).descending()
///         .behind(position).open()) {
///   while (page.size() < 10 && pins.next()) { … }
/// }
/// ```
///
/// An entry has a value for each path of the index; for a path that ends in `.*` it has two, the
/// member's name and its value. Values are `String`, `Integer`, `Long` and `Boolean`, and
/// [OrderedKey.Special] for null and for a missing path. The order is that of [OrderedKey], over
/// all types: missing, null, numbers, strings, objects, arrays, booleans. A bound therefore also
/// applies to values of other types: `atLeast("")` includes booleans. Bounds are combined. A
/// document has several entries if it has several values.
///
/// Immutable: each call returns a new scan. A scan is valid while its view is open.
public final class IndexScan {

  private static final byte[] NOTHING = {};

  /// Greater than whatever may follow a value.
  private static final byte[] BEHIND_ALL = {(byte) 0xFF};

  private final CollectionSource.Entries entries;
  private final IndexDefinition index;
  private final byte[] head;
  private final int equal;
  private final byte[] low;
  private final byte[] high;
  private final boolean bounded;
  private final boolean down;
  private final byte @Nullable [] behind;

  IndexScan(CollectionSource.Entries entries, IndexDefinition index) {
    this(entries, index, NOTHING, 0, NOTHING, BEHIND_ALL, false, false, null);
  }

  private IndexScan(
      CollectionSource.Entries entries,
      IndexDefinition index,
      byte[] head,
      int equal,
      byte[] low,
      byte[] high,
      boolean bounded,
      boolean down,
      byte @Nullable [] behind) {
    this.entries = entries;
    this.index = index;
    this.head = head;
    this.equal = equal;
    this.low = low;
    this.high = high;
    this.bounded = bounded;
    this.down = down;
    this.behind = behind;
  }

  /// Fixes the next values, behind those fixed before. Strings of more than 512 bytes are
  /// distinguished by a hash.
  public IndexScan equal(Object... values) {
    if (bounded) {
      throw wrong("equal() must be called before setting a bound");
    }
    int count = equal + values.length;
    if (count > index.fields()) {
      throw wrong(
          "index "
              + index.name()
              + " has "
              + index.fields()
              + " fields, but "
              + count
              + " values were given");
    }
    byte[] longer = head;
    for (Object value : values) {
      longer = join(longer, key(value));
    }
    return new IndexScan(entries, index, longer, count, low, high, false, down, behind);
  }

  /// Bounds the next value: not less than this.
  public IndexScan atLeast(Object value) {
    return between(bound(value), BEHIND_ALL);
  }

  /// Bounds the next value: greater than this.
  public IndexScan moreThan(Object value) {
    return between(join(bound(value), BEHIND_ALL), BEHIND_ALL);
  }

  /// Bounds the next value: not greater than this.
  public IndexScan atMost(Object value) {
    return between(NOTHING, join(bound(value), BEHIND_ALL));
  }

  /// Bounds the next value: less than this.
  public IndexScan lessThan(Object value) {
    return between(NOTHING, bound(value));
  }

  /// Bounds the next value: a string with this prefix.
  public IndexScan prefix(String prefix) {
    byte[] start = OrderedKey.stringPrefix(text(prefix));
    bound(prefix);
    return between(start, Keys.after(start));
  }

  private IndexScan between(byte[] from, byte[] to) {
    if (equal == index.fields()) {
      throw wrong("cannot set a bound: all fields of index " + index.name() + " are already fixed");
    }
    return new IndexScan(
        entries,
        index,
        head,
        equal,
        Arrays.compareUnsigned(from, low) > 0 ? from : low,
        Arrays.compareUnsigned(to, high) < 0 ? to : high,
        true,
        down,
        behind);
  }

  /// Reverses the order: from the greatest entry to the least.
  public IndexScan descending() {
    return new IndexScan(entries, index, head, equal, low, high, bounded, true, behind);
  }

  /// Continues behind a cursor's position, in this direction. The entry there may be gone, and
  /// others may have been added. The position may be of a scan with other bounds.
  ///
  /// @param position null for the beginning
  public IndexScan behind(byte @Nullable [] position) {
    return new IndexScan(entries, index, head, equal, low, high, bounded, down, position);
  }

  /// Continues after a document. All values must be fixed by [#equal].
  ///
  /// @param sortKey the document's [ReadView#sortKey], or null for the beginning
  public IndexScan afterDocument(byte @Nullable [] sortKey) {
    if (equal != index.fields()) {
      throw wrong("afterDocument() requires all fields of index " + index.name() + " to be fixed");
    }
    return behind(sortKey == null ? null : IndexEntry.positionOf(head, sortKey));
  }

  /// Opens a cursor. It must be closed before the view is.
  public IndexCursor open() {
    return new IndexCursor(scan(low, down), index);
  }

  /// Counts entries, up to `max`, of documents that are in all scans of `with` and in none of
  /// `without`. No document is read, and what one of `with` lacks is leapt over.
  ///
  /// The scans are of one collection, in any of its indexes. Each leaves the same paths free, in
  /// the same order, such as the time behind an owner and a tag, and behind an owner and a status.
  public int count(int max, List<IndexScan> with, List<IndexScan> without) {
    if (Stream.concat(with.stream(), without.stream()).anyMatch(o -> !o.free().equals(free()))) {
      throw wrong("scans that are counted together must leave the same paths unconstrained");
    }
    try (Intersection intersection = new Intersection()) {
      return intersection.count(this, max, with, without);
    }
  }

  /// The path of each value that is not fixed.
  private List<Path> free() {
    List<Path> paths = new ArrayList<>();
    for (Path path : index.paths()) {
      paths.add(path);
      if (IndexDefinition.isWildcard(path)) {
        paths.add(path);
      }
    }
    return paths.subList(equal, paths.size());
  }

  /// Where the fixed values end in the key of an entry.
  int tailStart() {
    return IndexEntry.key(index.id(), head).length;
  }

  /// The entries that have at least `tail` behind their fixed values, ascending.
  RecordCursor fromTail(byte[] tail) {
    return scan(Arrays.compareUnsigned(tail, low) > 0 ? tail : low, false);
  }

  private RecordCursor scan(byte[] least, boolean descending) {
    byte[] from = join(head, least);
    byte[] to = join(head, high);
    byte[] position = behind;
    if (position != null && down) {
      to = Arrays.compareUnsigned(position, to) < 0 ? position : to;
    } else if (position != null) {
      byte[] next = Arrays.copyOf(position, position.length + 1);
      from = Arrays.compareUnsigned(next, from) > 0 ? next : from;
    }
    if (Arrays.compareUnsigned(from, to) > 0) {
      to = from;
    }
    return entries.scan(
        IndexEntry.key(index.id(), from), IndexEntry.key(index.id(), to), descending);
  }

  private static byte[] bound(Object value) {
    byte[] key = key(value);
    if (OrderedKey.value(key, 0) == OrderedKey.Special.SHORTENED) {
      throw wrong(
          "a string bound must not exceed "
              + OrderedKey.TEXT_BYTES_MAX
              + " bytes, because longer strings are not fully ordered");
    }
    return key;
  }

  private static byte[] key(Object value) {
    return switch (value) {
      case String text -> OrderedKey.ofString(text(text));
      case Long number -> OrderedKey.ofInteger(number);
      case Integer number -> OrderedKey.ofInteger(number);
      case Boolean truth -> OrderedKey.ofBoolean(truth);
      case OrderedKey.Special special when special != OrderedKey.Special.SHORTENED ->
          OrderedKey.of(special);
      default -> throw wrong("a value must be a string, an integer or a boolean, not " + value);
    };
  }

  private static String text(String text) {
    if (!Engine.isUnicode(text)) {
      throw wrong("a string is not valid Unicode");
    }
    return text;
  }

  private static byte[] join(byte[] a, byte[] b) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(a.length + b.length);
    out.writeBytes(a);
    out.writeBytes(b);
    return out.toByteArray();
  }

  private static ProblemException wrong(String what) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_INDEX_SCAN, what));
  }

  /// A description for display.
  @Override
  public String toString() {
    return "scan of index " + index.name() + (down ? ", descending" : "");
  }
}
