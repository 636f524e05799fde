package dev.pinfold.documents.schema;

import com.fasterxml.jackson.core.SerializableString;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.NodeAllocator;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The schema of one collection: a tree of paths, with a level for each name.
///
/// A path becomes a node when the first document that has it is encoded, before that document
/// commits. The committer writes new nodes with its next commit. If that never happens (the
/// transaction was aborted, then the process ended), nothing on disk refers to them, and their
/// numbers are reused.
///
/// An object with many rarely repeated names is a map ([MapRule]). From then on new names below it
/// are stored in the documents and share the node `{*}`, so that data cannot grow the schema
/// without limit. Names that have a node keep it. The decision is made when a name would get a
/// node.
///
/// Safe for use by many threads; see [SchemaNode].
public final class Schema implements NodeAllocator {

  private final String collection;
  private final int nodesMax;
  private final int nameBytesMax;

  /// Nodes by number. A slot is filled before its number is given out.
  private volatile @Nullable SchemaNode[] byId = new SchemaNode[64];

  private final Object monitor = new Object();
  private int count;
  private final List<SchemaNode> unwritten = new ArrayList<>();
  private volatile boolean hasUnwritten;
  private long heapBytes;
  private @Nullable SchemaMemory memory;

  /// An empty schema: its root only.
  public Schema(String collection, int nodesMax, int nameBytesMax) {
    this.collection = collection;
    this.nodesMax = nodesMax;
    this.nameBytesMax = nameBytesMax;
    synchronized (monitor) {
      place(new SchemaNode(ROOT, null, SchemaNode.Kind.ROOT, ""));
      count = ROOT;
    }
  }

  private void place(SchemaNode node) {
    @Nullable SchemaNode[] now = byId;
    if (node.id() >= now.length) {
      now = Arrays.copyOf(now, Math.max(node.id() + 1, now.length * 2));
    }
    now[node.id()] = node;
    byId = now;
    heapBytes += node.heapBytes();
    if (memory != null) {
      memory.add(node.heapBytes());
    }
  }

  /// Moves the charge for this schema and its future nodes to an account, or ends it.
  public void chargeTo(@Nullable SchemaMemory account) {
    synchronized (monitor) {
      if (memory != null) {
        memory.add(-heapBytes);
      }
      memory = account;
      if (account != null) {
        account.add(heapBytes);
      }
    }
  }

  public SchemaNode root() {
    return node(ROOT);
  }

  /// The node with that number.
  public SchemaNode node(int id) {
    @Nullable SchemaNode[] now = byId;
    SchemaNode node = id > 0 && id < now.length ? now[id] : null;
    if (node == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CORRUPT,
                  ErrorCodes.SCHEMA_NODE_MISSING,
                  "collection "
                      + collection
                      + " has no schema node "
                      + id
                      + "; run `pinfold db check`")
              .with("node", id));
    }
    return node;
  }

  /// Returns whether a node with that number exists.
  public boolean has(int id) {
    @Nullable SchemaNode[] now = byId;
    return id > 0 && id < now.length && now[id] != null;
  }

  /// Number of nodes.
  public int size() {
    synchronized (monitor) {
      return count;
    }
  }

  @Override
  public int findField(int parent, String name) {
    return parent == NONE ? NONE : idOf(node(parent).field(name));
  }

  @Override
  public int findElement(int parent) {
    return parent == NONE ? NONE : idOf(node(parent).element());
  }

  @Override
  public int findEntry(int parent) {
    return parent == NONE ? NONE : idOf(node(parent).entry());
  }

  private static int idOf(@Nullable SchemaNode node) {
    return node == null ? NONE : node.id();
  }

  @Override
  public String name(int node) {
    return node(node).name();
  }

  @Override
  public SerializableString quotedName(int node) {
    return node(node).quotedName();
  }

  @Override
  public int field(int parent, String name, int ordinal) {
    SchemaNode above = node(parent);
    SchemaNode found = above.field(name, ordinal);
    if (found != null) {
      return found.id();
    }
    Operation.progress(4 * Operation.STEP);
    if (above.isMap()) {
      return NONE;
    }
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > nameBytesMax) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.NAME_TOO_LONG,
                  "a field name has "
                      + bytes
                      + " bytes, which exceeds the limit of "
                      + nameBytesMax)
              .with("found", bytes)
              .with("allowed", nameBytesMax));
    }
    synchronized (monitor) {
      found = above.field(name);
      if (found != null) {
        return found.id();
      }
      if (above.isMap() || MapRule.isMap(above, ordinal, count, nodesMax)) {
        if (!above.isMap()) {
          create(above, SchemaNode.Kind.ENTRY, "");
        }
        return NONE;
      }
      return create(above, SchemaNode.Kind.FIELD, name).id();
    }
  }

  @Override
  public int element(int parent) {
    SchemaNode above = node(parent);
    SchemaNode found = above.element();
    if (found != null) {
      return found.id();
    }
    synchronized (monitor) {
      found = above.element();
      return (found != null ? found : create(above, SchemaNode.Kind.ELEMENT, "")).id();
    }
  }

  @Override
  public int entry(int parent) {
    SchemaNode above = node(parent);
    SchemaNode found = above.entry();
    if (found != null) {
      return found.id();
    }
    synchronized (monitor) {
      found = above.entry();
      return (found != null ? found : create(above, SchemaNode.Kind.ENTRY, "")).id();
    }
  }

  private ProblemException full() {
    return new ProblemException(
        Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.SCHEMA_NODES_EXCEEDED,
                "collection "
                    + collection
                    + " has reached the limit of "
                    + nodesMax
                    + " schema paths; if field names contain data, nest them in an object so that they are stored as a map,"
                    + " or raise the limit")
            .with("collection", collection)
            .with("allowed", nodesMax));
  }

  private SchemaNode create(SchemaNode above, SchemaNode.Kind kind, String name) {
    if (count >= nodesMax) {
      throw full();
    }
    SchemaNode node = new SchemaNode(count + 1, above, kind, name);
    place(node);
    count++;
    unwritten.add(node);
    hasUnwritten = true;
    above.add(node);
    return node;
  }

  /// Aborts an encoding that would widen the schema. Has no stack trace, as it is always caught.
  public static final class NewPath extends RuntimeException {
    private NewPath() {
      super("the path is not in the schema", null, false, false);
    }
  }

  /// A view of this schema that cannot be widened: a new path throws [NewPath].
  public NodeAllocator unwidened() {
    return new NodeAllocator() {
      @Override
      public int field(int parent, String name, int ordinal) {
        SchemaNode above = node(parent);
        SchemaNode found = above.field(name, ordinal);
        if (found == null && !above.isMap()) {
          throw new NewPath();
        }
        return idOf(found);
      }

      @Override
      public int element(int parent) {
        return known(findElement(parent));
      }

      @Override
      public int entry(int parent) {
        return known(findEntry(parent));
      }

      private int known(int node) {
        if (node == NONE) {
          throw new NewPath();
        }
        return node;
      }

      @Override
      public int findField(int parent, String name) {
        return Schema.this.findField(parent, name);
      }

      @Override
      public int findElement(int parent) {
        return Schema.this.findElement(parent);
      }

      @Override
      public int findEntry(int parent) {
        return Schema.this.findEntry(parent);
      }

      @Override
      public String name(int node) {
        return Schema.this.name(node);
      }

      @Override
      public SerializableString quotedName(int node) {
        return Schema.this.quotedName(node);
      }
    };
  }

  /// Rejects a value whose new paths would exceed the schema's size limit, before any node is
  /// allocated.
  ///
  /// @param other the schema of that value alone
  /// @param node the node at which the value will be stored
  /// @throws ProblemException `schema_nodes_exceeded`, `schema_memory_exceeded`
  public void checkRoom(Schema other, int node) {
    List<SchemaNode> missing = new ArrayList<>();
    findMissing(other.root(), node(node), missing);
    long growth = missing.stream().mapToLong(SchemaNode::heapBytes).sum();
    synchronized (monitor) {
      if (count + missing.size() > nodesMax) {
        throw full();
      }
      if (memory != null && growth > 0) {
        memory.check(collection, heapBytes, growth);
      }
    }
  }

  private static void findMissing(
      SchemaNode wanted, @Nullable SchemaNode here, List<SchemaNode> missing) {
    if (here == null) {
      missing.add(wanted);
    }
    for (SchemaNode field : wanted.fields()) {
      SchemaNode known = here == null ? null : here.field(field.name());
      if (known == null && here != null && here.isMap()) {
        known = here.entry();
      }
      findMissing(field, known, missing);
    }
    SchemaNode element = wanted.element();
    if (element != null) {
      findMissing(element, here == null ? null : here.element(), missing);
    }
    SchemaNode entry = wanted.entry();
    if (entry != null) {
      findMissing(entry, here == null ? null : here.entry(), missing);
    }
  }

  // ---- persistence

  /// A stored node.
  ///
  /// @param id its number
  /// @param record parent, kind and name
  public record Written(int id, byte[] record) {}

  /// Takes the nodes that no commit has written yet; they count as written from now on. Called by
  /// the committer only, which adds them to its next commit.
  public List<Written> takeUnwritten() {
    if (!hasUnwritten) {
      return List.of();
    }
    synchronized (monitor) {
      List<Written> taken = new ArrayList<>(unwritten.size());
      for (SchemaNode node : unwritten) {
        taken.add(new Written(node.id(), record(node)));
      }
      unwritten.clear();
      hasUnwritten = false;
      return taken;
    }
  }

  private static byte[] record(SchemaNode node) {
    SchemaNode parent = node.parent();
    byte[] name = node.name().getBytes(StandardCharsets.UTF_8);
    byte[] record = new byte[5 + name.length];
    int above = parent == null ? NONE : parent.id();
    record[0] = (byte) node.kind().code();
    record[1] = (byte) (above >>> 24);
    record[2] = (byte) (above >>> 16);
    record[3] = (byte) (above >>> 8);
    record[4] = (byte) above;
    System.arraycopy(name, 0, record, 5, name.length);
    return record;
  }

  /// Restores a stored node. Nodes come in the order of their numbers, without gaps.
  public void restore(int id, byte[] record) {
    int above =
        ((record[1] & 0xFF) << 24)
            | ((record[2] & 0xFF) << 16)
            | ((record[3] & 0xFF) << 8)
            | (record[4] & 0xFF);
    synchronized (monitor) {
      if (id != count + 1) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CORRUPT,
                ErrorCodes.SCHEMA_NODE_MISSING,
                "the schema of collection "
                    + collection
                    + " ends at node "
                    + count
                    + " but continues at node "
                    + id));
      }
      SchemaNode parent = node(above);
      SchemaNode node =
          new SchemaNode(
              id,
              parent,
              SchemaNode.Kind.of(record[0]),
              new String(record, 5, record.length - 5, StandardCharsets.UTF_8));
      place(node);
      count++;
      parent.add(node);
    }
  }

  // ---- counts

  /// Applies the counts of a commit. Calls are serialized, in commit order.
  ///
  /// @param sign +1 for added values, -1 for removed ones
  public void apply(TypeCounts values, int sign) {
    for (int i = 0; i < values.size(); i++) {
      node(values.node(i)).count(values.type(i), (long) sign * values.count(i));
    }
  }

  /// Applies one change of one count. Calls are serialized, in commit order.
  public void apply(int node, ValueType type, long change) {
    node(node).count(type, change);
  }

  /// The same for a [TypeCounts#code].
  public void apply(int code, long change) {
    apply(TypeCounts.nodeOf(code), TypeCounts.typeOf(code), change);
  }

  /// All nodes with their counts, for [#join].
  public byte[] describe() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      int nodes = size();
      out.writeInt(nodes);
      for (int id = ROOT; id <= nodes; id++) {
        SchemaNode node = node(id);
        SchemaNode parent = node.parent();
        out.writeByte(node.kind().code());
        out.writeInt(parent == null ? NONE : parent.id());
        out.writeUTF(node.name());
        for (ValueType type : ValueType.values()) {
          out.writeLong(node.hasSeen(type) ? node.count(type) : -1);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error on a byte array", e);
    }
    return bytes.toByteArray();
  }

  /// The schema of the documents of several others, which [#describe] has given. Where one of them
  /// has a map, all members are that map's.
  public static Schema join(String collection, List<byte[]> described) {
    Schema apart = new Schema(collection, Integer.MAX_VALUE, Integer.MAX_VALUE);
    try {
      for (byte[] each : described) {
        apart.add(new DataInputStream(new ByteArrayInputStream(each)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Schema joined = new Schema(collection, Integer.MAX_VALUE, Integer.MAX_VALUE);
    joined.add(joined.root(), List.of(apart.root()));
    return joined;
  }

  private void add(DataInputStream in) throws IOException {
    SchemaNode[] own = new SchemaNode[in.readInt() + 1];
    for (int id = ROOT; id < own.length; id++) {
      SchemaNode.Kind kind = SchemaNode.Kind.of(in.readByte());
      int parent = in.readInt();
      String name = in.readUTF();
      own[id] = id == ROOT ? root() : child(own[parent], kind, name);
      for (ValueType type : ValueType.values()) {
        long values = in.readLong();
        if (values >= 0) {
          own[id].count(type, values);
        }
      }
    }
  }

  private void add(SchemaNode to, List<SchemaNode> all) {
    boolean isMap = all.stream().anyMatch(SchemaNode::isMap);
    Map<SchemaNode, List<SchemaNode>> below = new LinkedHashMap<>();
    for (SchemaNode node : all) {
      for (ValueType type : ValueType.values()) {
        if (node.hasSeen(type)) {
          to.count(type, node.count(type));
        }
      }
      Stream.of(
              node.fields().stream(),
              Stream.ofNullable(node.entry()),
              Stream.ofNullable(node.element()))
          .flatMap(some -> some)
          .forEach(
              child -> {
                boolean inMap = isMap && child.kind() == SchemaNode.Kind.FIELD;
                below
                    .computeIfAbsent(
                        inMap
                            ? child(to, SchemaNode.Kind.ENTRY, "")
                            : child(to, child.kind(), child.name()),
                        _ -> new ArrayList<>())
                    .add(child);
              });
    }
    below.forEach(this::add);
  }

  private SchemaNode child(SchemaNode above, SchemaNode.Kind kind, String name) {
    SchemaNode found =
        kind == SchemaNode.Kind.FIELD
            ? above.field(name)
            : kind == SchemaNode.Kind.ELEMENT ? above.element() : above.entry();
    return found == null ? create(above, kind, name) : found;
  }

  /// Serializes all counts, for [#restoreCounts]. Called in commit order.
  public byte[] counts() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      int nodes = size();
      out.writeInt(nodes);
      for (int id = ROOT; id <= nodes; id++) {
        SchemaNode node = node(id);
        int types = 0;
        for (ValueType type : ValueType.values()) {
          types |= node.hasSeen(type) ? 1 << type.code() : 0;
        }
        out.writeByte(types);
        for (ValueType type : ValueType.values()) {
          if (node.hasSeen(type)) {
            out.writeLong(node.count(type));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error on a byte array", e);
    }
    return bytes.toByteArray();
  }

  public void restoreCounts(byte[] counts) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(counts))) {
      int nodes = in.readInt();
      for (int id = ROOT; id <= nodes; id++) {
        // A node that no commit has used is counted here, but may never have been written.
        int types = in.readUnsignedByte();
        for (ValueType type : ValueType.values()) {
          if ((types & (1 << type.code())) != 0) {
            node(id).count(type, in.readLong());
          }
        }
      }
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.COUNTS_CORRUPT,
              "the schema counts of collection " + collection + " are truncated"),
          e);
    }
  }
}
