package dev.pinfold.cql.pins.changes;

import dev.pinfold.pins.PinEvent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The column `events` of a change in the feed.
///
/// @param events the entries that the change adds to its pin's history
/// @param operation the ID of the change's operation, or an empty string if it has none; null in a
///   row of release 1.0.0, which does not record it
/// @param owner the owner of that operation
public record FeedPayload(List<PinEvent> events, @Nullable String operation, int owner) {

  ByteBuffer encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(64 * events.size());
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeShort(events.size());
      for (PinEvent event : events) {
        out.writeLong(event.at().toEpochMilli());
        out.writeByte(event.kind().number());
        out.writeInt(event.owner());
        out.writeUTF(event.peer());
        out.writeUTF(event.details());
      }
      if (operation != null) {
        out.writeUTF(operation);
        if (!operation.isEmpty()) {
          out.writeInt(owner);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  static FeedPayload decode(@Nullable ByteBuffer encoded) {
    if (encoded == null) {
      return new FeedPayload(List.of(), null, 0);
    }
    byte[] bytes = new byte[encoded.remaining()];
    encoded.duplicate().get(bytes);
    List<PinEvent> events = new ArrayList<>();
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      for (int left = in.readUnsignedShort(); left > 0; left--) {
        events.add(
            new PinEvent(
                Instant.ofEpochMilli(in.readLong()),
                PinEvent.Kind.of(in.readByte()),
                in.readInt(),
                in.readUTF(),
                in.readUTF()));
      }
      String operation = in.available() > 0 ? in.readUTF() : null;
      return new FeedPayload(List.copyOf(events), operation, in.available() > 0 ? in.readInt() : 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
