package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.PackedBuffer;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Definition of a secondary index over one or several paths.
///
/// A document has an entry for each combination of the values at the paths; an array counts as its
/// elements (a multikey index). An absent path is indexed as missing, so every document has an
/// entry, except in a sparse index. A path that ends in `.*` indexes the fields of a map by name
/// and then value; a document whose map is empty has no entry.
///
/// @param id unique in the database, never reused
/// @param paths one to eight
/// @param sparse whether documents that lack one of the paths have no entry
public record IndexDefinition(int id, String name, List<Path> paths, boolean sparse) {

  static final int PATHS_MAX = 8;
  static final int ENTRIES_MAX = 1_000;

  /// The limit for an index on the members of a map.
  private static final int MEMBER_ENTRIES_MAX = 10_000;

  private static final int NAME_BYTES_MAX = 255;

  public IndexDefinition {
    paths = List.copyOf(paths);
    if (paths.isEmpty() || paths.size() > PATHS_MAX) {
      throw invalid("an index must have 1 to " + PATHS_MAX + " paths, not " + paths.size());
    }
    if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
      throw invalid("an index name must have 1 to " + NAME_BYTES_MAX + " bytes");
    }
    for (Path path : paths) {
      checkPath(path);
    }
  }

  /// The same definition with another id.
  public IndexDefinition withId(int other) {
    return new IndexDefinition(other, name, paths, sparse);
  }

  private static void checkPath(Path path) {
    List<Path.Segment> segments = path.segments();
    if (segments.isEmpty()) {
      throw invalid("an index path must not be empty");
    }
    for (int i = 0; i < segments.size(); i++) {
      switch (segments.get(i)) {
        case Path.Name _, Path.AnyElement _ -> {}
        case Path.AnyMember _ -> {
          if (i < segments.size() - 1) {
            throw invalid(".* is allowed only at the end of an index path: " + path);
          }
        }
        case Path.Position _, Path.ElementId _ ->
            throw invalid("an index path cannot select a single array element: " + path);
      }
    }
  }

  /// Refuses an index over the id. The id is not stored in the document, so the index would be
  /// empty.
  ///
  /// @throws ProblemException `invalid_index`
  public static void refuseId(List<Path> paths) {
    for (Path path : paths) {
      if (!path.segments().isEmpty()
          && path.segments().getFirst() instanceof Path.Name(String name)
          && name.equals("_id")) {
        throw invalid(
            "the document id is always indexed and cannot be part of another index: " + path);
      }
    }
  }

  /// Rejects paths that select an array element by position. An index covers all elements of an
  /// array, regardless of their positions.
  ///
  /// @param mayHaveArrays tests whether a path or one of its ancestors may contain an array
  /// @throws ProblemException `invalid_index`
  public static void refusePositions(List<Path> paths, Predicate<Path> mayHaveArrays) {
    for (Path path : paths) {
      if (Reach.isPositional(path, mayHaveArrays)) {
        throw invalid("an index path cannot select a single array element: " + path);
      }
    }
  }

  private static ProblemException invalid(String what) {
    return new ProblemException(Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_INDEX, what));
  }

  /// Number of values in an entry: one for each path, and the member's name for a path that indexes
  /// members.
  public int fields() {
    ComputedIndex computed = ComputedIndex.of(this);
    if (computed != null) {
      return computed.fields();
    }
    int fields = paths.size();
    for (Path path : paths) {
      fields += isWildcard(path) ? 1 : 0;
    }
    return fields;
  }

  /// Returns the paths whose values determine the entries. They differ from [#paths] only for a
  /// [ComputedIndex].
  public List<Path> sources() {
    ComputedIndex computed = ComputedIndex.of(this);
    return computed == null
        ? paths
        : computed.sources().stream()
            .map(name -> name.equals(ComputedIndex.ALL_FIELDS) ? Path.ROOT : Path.of(name))
            .toList();
  }

  /// Returns whether a path indexes the members of a map.
  public static boolean isWildcard(Path path) {
    return path.segments().getLast() instanceof Path.AnyMember;
  }

  /// The values of a document's entries: distinct, in order, without the document's key.
  ///
  /// @throws ProblemException `index_parallel_arrays`, `index_too_many_entries`
  public List<byte[]> entriesOf(byte[] packed, NodeNames names) {
    ComputedIndex computed = ComputedIndex.of(this);
    if (computed != null) {
      ComputedKeys function = computed.keys();
      return limited(
          distinct(
              function
                  .entries(computed, new ValueReader(packed, names))
                  .distinct()
                  .limit(function.entriesMax() + 1L)
                  .map(
                      values ->
                          values.stream()
                              .map(OrderedKey::ofString)
                              .reduce(new byte[0], IndexDefinition::joined))
                  .collect(Collectors.toCollection(ArrayList::new))),
          function.entriesMax());
    }
    List<byte[]> plain = plainEntries(packed, names);
    return plain != null ? plain : anyEntries(packed, names);
  }

  /// The common case, without a walk: each path is a field of the document itself, and no array.
  ///
  /// @return null if that is not so
  private @Nullable List<byte[]> plainEntries(byte[] packed, NodeNames names) {
    if (Packed.type(packed, 0) != ValueType.OBJECT
        || names.findEntry(NodeNames.ROOT) != NodeNames.NONE) {
      return null;
    }
    int[] places = new int[2 * paths.size()];
    for (int i = 0; i < paths.size(); i++) {
      List<Path.Segment> segments = paths.get(i).segments();
      if (segments.size() != 1 || !(segments.get(0) instanceof Path.Name(String field))) {
        return null;
      }
      int node = names.findField(NodeNames.ROOT, field);
      int at = node == NodeNames.NONE ? -1 : Packed.findField(packed, 0, NodeNames.ROOT, node);
      if (at < 0) {
        return sparse ? List.of() : null;
      }
      if (Packed.type(packed, at) == ValueType.ARRAY) {
        return null;
      }
      places[2 * i] = at;
      places[2 * i + 1] = node;
    }
    // Only now: most documents lack a path of a sparse index.
    PackedBuffer entry = new PackedBuffer(64);
    for (int i = 0; i < places.length; i += 2) {
      OrderedKey.append(packed, places[i], places[i + 1], names, entry);
    }
    return List.of(entry.toBytes());
  }

  /// The same for any paths and values.
  List<byte[]> anyEntries(byte[] packed, NodeNames names) {
    List<List<byte[]>> keysOfPaths = new ArrayList<>(paths.size());
    for (Path path : paths) {
      List<byte[]> keys = keys(path, packed, names);
      if (keys.isEmpty()) {
        return List.of();
      }
      keysOfPaths.add(keys);
    }
    List<byte[]> entries = keysOfPaths.getFirst();
    Path many = entries.size() > 1 ? paths.getFirst() : null;
    for (int i = 1; i < paths.size(); i++) {
      Path path = paths.get(i);
      List<byte[]> keys = keysOfPaths.get(i);
      if (keys.size() > 1) {
        if (many != null) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.INVALID,
                      ErrorCodes.INDEX_PARALLEL_ARRAYS,
                      "index "
                          + name
                          + " cannot index a document that has multiple values both at "
                          + many
                          + " and at "
                          + path)
                  .with("index", name));
        }
        many = path;
      }
      entries = combine(entries, keys);
    }
    return limited(entries, many != null && isWildcard(many) ? MEMBER_ENTRIES_MAX : ENTRIES_MAX);
  }

  private List<byte[]> limited(List<byte[]> entries, int allowed) {
    if (entries.size() > allowed) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.INDEX_TOO_MANY_ENTRIES,
                  "the document has "
                      + entries.size()
                      + " entries in index "
                      + name
                      + ", which exceeds the limit of "
                      + allowed)
              .with("index", name)
              .with("allowed", allowed));
    }
    return entries;
  }

  private static List<byte[]> combine(List<byte[]> heads, List<byte[]> tails) {
    List<byte[]> combined = new ArrayList<>(heads.size() * tails.size());
    for (byte[] head : heads) {
      for (byte[] tail : tails) {
        combined.add(joined(head, tail));
      }
    }
    return combined;
  }

  private static byte[] joined(byte[] head, byte[] tail) {
    byte[] joined = Arrays.copyOf(head, head.length + tail.length);
    System.arraycopy(tail, 0, joined, head.length, tail.length);
    return joined;
  }

  private List<byte[]> keys(Path path, byte[] packed, NodeNames names) {
    List<byte[]> keys = new ArrayList<>(1);
    if (isWildcard(path)) {
      IndexedReach.values(
          packed,
          0,
          NodeNames.ROOT,
          path.parent(),
          names,
          (pos, node) -> {
            members(packed, pos, node, names, keys);
            return false;
          });
      return distinct(keys);
    }
    IndexedReach.values(
        packed,
        0,
        NodeNames.ROOT,
        path,
        names,
        (pos, node) -> {
          values(packed, pos, node, names, keys);
          return false;
        });
    return keys.isEmpty() && !sparse ? List.of(OrderedKey.missing()) : distinct(keys);
  }

  /// Sorts keys and removes duplicates.
  private static List<byte[]> distinct(List<byte[]> keys) {
    if (keys.size() < 2) {
      return keys;
    }
    keys.sort(Arrays::compareUnsigned);
    List<byte[]> distinct = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      if (distinct.isEmpty() || !Arrays.equals(distinct.getLast(), key)) {
        distinct.add(key);
      }
    }
    return distinct;
  }

  /// Adds the keys of a value; those of its elements for an array that has any.
  static void values(byte[] b, int pos, int node, NodeNames names, Collection<byte[]> keys) {
    if (Packed.type(b, pos) == ValueType.ARRAY) {
      Packed.Elements elements = new Packed.Elements(b, pos);
      int element = names.findElement(node);
      boolean any = false;
      while (elements.next()) {
        any = true;
        keys.add(OrderedKey.of(b, elements.value(), element, names));
      }
      if (any) {
        return;
      }
    }
    keys.add(OrderedKey.of(b, pos, node, names));
  }

  private static void members(
      byte[] b, int pos, int node, NodeNames names, Collection<byte[]> keys) {
    if (Packed.type(b, pos) == ValueType.ARRAY) {
      Packed.Elements elements = new Packed.Elements(b, pos);
      int element = names.findElement(node);
      while (elements.next()) {
        if (Packed.type(b, elements.value()) == ValueType.OBJECT) {
          members(b, elements.value(), element, names, keys);
        }
      }
      return;
    }
    if (Packed.type(b, pos) != ValueType.OBJECT) {
      return;
    }
    Packed.Members members = new Packed.Members(b, pos, node);
    while (members.next()) {
      String name =
          members.isEntry()
              ? new String(members.name(), StandardCharsets.UTF_8)
              : names.name(members.node());
      int child = members.isEntry() ? names.findEntry(node) : members.node();
      List<byte[]> values = new ArrayList<>(1);
      values(b, members.value(), child, names, values);
      byte[] nameKey = OrderedKey.ofString(name);
      for (byte[] value : values) {
        keys.add(joined(nameKey, value));
      }
    }
  }

  /// Returns whether this is an index of [ComputedIndex#DOCUMENT_IDS].
  public boolean hasDocumentIds() {
    return paths.getFirst().equals(ComputedIndex.DOCUMENT_IDS);
  }

  /// Returns whether a function computes the keys of this index.
  public boolean isComputed() {
    return ComputedIndex.of(this) != null;
  }

  /// Throws if this index is computed and its function is not available.
  public void requireKeyFunction() {
    ComputedIndex computed = ComputedIndex.of(this);
    if (computed != null && !hasDocumentIds()) {
      ComputedKeys _ = computed.keys();
    }
  }
}
