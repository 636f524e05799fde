package dev.pinfold.documents.value;

import com.fasterxml.jackson.core.SerializableString;

/// Packed values that need no schema, for transfer between databases. Each field carries its name,
/// as in a map. Unlike JSON, this form preserves element ids.
public final class Portable {
  /// The names by which they are read.
  public static final NodeNames NAMES = new Nameless();

  private Portable() {}

  /// The value at `pos` in this form.
  ///
  /// @param node that it has among `names`
  public static byte[] of(byte[] b, int pos, int node, NodeNames names) {
    PackedBuffer out = new PackedBuffer(2 * (Packed.skip(b, pos) - pos));
    write(b, pos, node, names, out);
    return out.toBytes();
  }

  /// A document that writes itself, in this form.
  ///
  /// @throws dev.pinfold.base.ProblemException see [ValueWriter]
  public static byte[] of(DocumentBody body, ValueLimits limits) {
    ValueWriter out = new ValueWriter(limits, NodeNames.ROOT, new Nameless(), new TypeCounts(), 0);
    body.write(out);
    return out.toDocument();
  }

  public static ValueReader reader(byte[] portable) {
    return new ValueReader(portable, NAMES);
  }

  private static void write(byte[] b, int pos, int node, NodeNames names, PackedBuffer out) {
    switch (Packed.type(b, pos)) {
      case OBJECT -> {
        int mark = out.begin(Packed.ORDERED_OBJECT);
        for (Packed.Members each = new Packed.Members(b, pos, node); each.next(); ) {
          byte[] name =
              each.isEntry() ? each.name() : names.quotedName(each.node()).asUnquotedUTF8();
          out.putByte(0).putVarint(name.length).putBytes(name);
          write(b, each.value(), each.isEntry() ? names.findEntry(node) : each.node(), names, out);
        }
        out.end(mark);
      }
      case ARRAY -> {
        Packed.Elements each = new Packed.Elements(b, pos);
        boolean hasIds = b[pos] == Packed.ARRAY;
        int mark = hasIds ? out.beginArray(each.nextId()) : out.beginSequence();
        while (each.next()) {
          if (hasIds) {
            out.putVarint(each.id());
          }
          write(b, each.value(), names.findElement(node), names, out);
        }
        out.end(mark);
      }
      case NULL, BOOLEAN, INTEGER, DECIMAL, STRING -> out.putBytes(b, pos, Packed.skip(b, pos));
    }
  }

  /// The schema in which every object is a map.
  private static final class Nameless implements NodeAllocator {
    @Override
    public int field(int parent, String name, int ordinal) {
      return NONE;
    }

    @Override
    public int element(int parent) {
      return ROOT;
    }

    @Override
    public int entry(int parent) {
      return ROOT;
    }

    @Override
    public int findField(int parent, String name) {
      return NONE;
    }

    @Override
    public int findElement(int parent) {
      return ROOT;
    }

    @Override
    public int findEntry(int parent) {
      return ROOT;
    }

    @Override
    public String name(int node) {
      throw new IllegalArgumentException("portable values have no named schema nodes");
    }

    @Override
    public SerializableString quotedName(int node) {
      throw new IllegalArgumentException("portable values have no named schema nodes");
    }
  }
}
