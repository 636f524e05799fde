package dev.pinfold.pins.records;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// Encodes the registry records that are JSON objects.
public final class RecordJson {

  private static final JsonMapper JSON = new JsonMapper();

  private RecordJson() {}

  public static byte[] write(ObjectNode json) {
    try {
      return JSON.writeValueAsBytes(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Reads a record, or returns an empty object for a missing one.
  public static ObjectNode readOrEmpty(byte @Nullable [] json) {
    return json == null ? JSON.createObjectNode() : read(json);
  }

  public static ObjectNode read(byte[] json) {
    try {
      return (ObjectNode) JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
