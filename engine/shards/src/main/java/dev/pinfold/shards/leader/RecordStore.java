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

/// Stores a Raft group's internal records as JSON, in a collection that users cannot access.
record RecordStore(Database database, String collection) {
  /// A record is stored as strings of at most this size, so the engine's limits on document size
  /// and field names do not apply to it.
  private static final int PART_BYTES = 4 << 20;

  private static String part(String id, int part) {
    return part == 0 ? id : id + "#" + part;
  }

  /// Splits a record into documents, keyed by their ids.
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

  /// Deletes all parts of a record.
  void delete(DatabaseTransaction transaction, String id) {
    int part = 0;
    while (transaction.delete(collection, part(id, part))) {
      part++;
    }
  }

  /// Stores a record. An earlier version with more than one part must be deleted first.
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

  /// Returns the ids of all records.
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
