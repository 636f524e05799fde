package dev.pinfold.shards.leader;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.shards.wire.Json;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Records that a group keeps for itself, as JSON in a collection that users cannot name.
record Ledger(Database database, String collection) {
  /// A record is text in parts, so that neither its size nor its names concern the engine.
  private static final int PART_BYTES = 4 << 20;

  private static String part(String id, int part) {
    return part == 0 ? id : id + "#" + part;
  }

  /// Gives each part its id.
  static Map<String, DocumentBody> parts(String id, Object record) {
    byte[] json = Json.encode(record);
    Map<String, DocumentBody> parts = new LinkedHashMap<>();
    for (int from = 0; from < json.length; from += PART_BYTES) {
      String text =
          new String(
              json, from, Math.min(PART_BYTES, json.length - from), StandardCharsets.ISO_8859_1);
      parts.put(part(id, parts.size()), out -> out.string(text));
    }
    return parts;
  }

  /// Stores a record that has one part.
  void put(DatabaseTransaction transaction, String id, Object record) {
    parts(id, record).forEach((name, body) -> transaction.put(collection, name, body));
  }

  void put(String id, Object record) {
    database.transact(
        transaction -> {
          put(transaction, id, record);
          return true;
        });
  }

  <T> @Nullable T get(String id, Class<T> type) {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    for (int part = 0; ; part++) {
      ValueReader text = database.collection(collection).read(part(id, part));
      if (text == null) {
        return part == 0 ? null : Json.decode(json.toByteArray(), type);
      }
      json.writeBytes(text.string().getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  /// The ids of all records.
  List<String> ids() {
    List<String> ids = new ArrayList<>();
    try (ReadView view = database.readView();
        DocumentCursor all = view.scan(collection, null)) {
      while (all.next()) {
        if (!all.id().contains("#")) {
          ids.add(all.id());
        }
      }
    }
    return ids;
  }
}
