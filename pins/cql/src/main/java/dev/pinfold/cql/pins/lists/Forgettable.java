package dev.pinfold.cql.pins.lists;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.model.Cid;
import java.nio.ByteBuffer;
import java.time.Instant;

/// A record with a limited retention.
public sealed interface Forgettable {

  /// The pin it belongs to.
  Cid cid();

  /// Start of the retention time.
  Instant at();

  /// Key in the queue; begins with the kind.
  ByteBuffer id();

  /// The outcome of an operation.
  ///
  /// @param owner of the operation
  /// @param operation id given by the client
  record Done(int owner, String operation, Cid cid, Instant at) implements Forgettable {
    static final byte KIND = 0;

    @Override
    public ByteBuffer id() {
      byte[] utf8 = operation.getBytes(UTF_8);
      return ByteBuffer.allocate(5 + utf8.length).put(KIND).putInt(owner).put(utf8).flip();
    }
  }

  /// Remains of a removed pin. The pin may be back.
  record Gone(Cid cid, Instant at) implements Forgettable {
    static final byte KIND = 1;

    @Override
    public ByteBuffer id() {
      byte[] bytes = cid.bytes();
      return ByteBuffer.allocate(1 + bytes.length).put(KIND).put(bytes).flip();
    }
  }

  /// Decodes an entry of the queue.
  static Forgettable of(Place place, Cid cid) {
    Instant at = Instant.ofEpochMilli(place.position());
    ByteBuffer id = place.id().duplicate();
    byte kind = id.get();
    return switch (kind) {
      case Done.KIND -> new Done(id.getInt(), UTF_8.decode(id).toString(), cid, at);
      case Gone.KIND -> new Gone(cid, at);
      default ->
          throw new IllegalStateException("unknown record kind in the retention queue: " + kind);
    };
  }
}
