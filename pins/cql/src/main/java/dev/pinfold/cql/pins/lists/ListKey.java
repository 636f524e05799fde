package dev.pinfold.cql.pins.lists;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;

/// Identifies a list.
///
/// @param parts the components of the partition key, without the slice
public record ListKey(ListTable table, List<Object> parts) {

  public ListKey {
    parts = List.copyOf(parts);
  }

  static ListKey of(ListTable table, Object... parts) {
    return new ListKey(table, List.of(parts));
  }

  /// A unique encoding of the list.
  ByteBuffer bytes() {
    return bytes(parts);
  }

  /// Decodes the result of [#bytes()], and advances the buffer past it.
  static ListKey read(ByteBuffer bytes) {
    ListTable table = ListTable.of(bytes.get());
    return switch (table) {
      case REQUESTS -> of(table, bytes.getInt(), bytes.get(), ByteBuffer.wrap(counted(bytes)));
      case PEERS -> of(table, new String(counted(bytes), UTF_8), bytes.get());
      case DUE, FORGET -> of(table, bytes.get());
    };
  }

  private static byte[] counted(ByteBuffer bytes) {
    byte[] part = new byte[bytes.getInt()];
    bytes.get(part);
    return part;
  }

  /// An encoding of the owner, the peer or the part of a queue. Widths are stored by it.
  ByteBuffer entity() {
    return bytes(parts.subList(0, 1));
  }

  private ByteBuffer bytes(List<Object> some) {
    int size = 1;
    for (Object part : some) {
      size += size(part);
    }
    ByteBuffer bytes = ByteBuffer.allocate(size);
    bytes.put((byte) table.number());
    for (Object part : some) {
      switch (part) {
        case Integer number -> bytes.putInt(number);
        case Byte number -> bytes.put(number);
        case String text -> {
          byte[] utf8 = text.getBytes(UTF_8);
          bytes.putInt(utf8.length).put(utf8);
        }
        case ByteBuffer blob -> bytes.putInt(blob.remaining()).put(blob.duplicate());
        default ->
            throw new IllegalArgumentException(
                "unsupported key component type: " + part.getClass());
      }
    }
    return bytes.flip();
  }

  private static int size(Object part) {
    return switch (part) {
      case Byte _ -> 1;
      case String text -> 4 + text.getBytes(UTF_8).length;
      case ByteBuffer blob -> 4 + blob.remaining();
      default -> 4;
    };
  }
}
