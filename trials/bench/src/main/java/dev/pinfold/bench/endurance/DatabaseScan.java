package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.PinStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Reads all requests from the database of a stopped server. It scans in key order, because a list
/// costs a random read per request.
final class DatabaseScan {

  static final String PINS_DIFFER = "(pins that differ from the requests)";
  static final String INDEX_DIFFERS = "(index entries that differ from the requests)";

  /// The compared fields of a pin or a request.
  private record Fields(String cid, String name, long owner, long status) {

    static Fields of(DocumentCursor document) {
      String cid = document.id();
      String name = "";
      long owner = 0;
      long status = PinStatus.QUEUED.number();
      for (ValueReader field = document.read().children(); field.next(); ) {
        switch (field.name()) {
          case "cid" -> cid = field.string();
          case "search" -> name = name.isEmpty() ? field.string() : name;
          case "name" -> name = field.string();
          case "owner" -> owner = field.integer();
          case "status" -> status = field.integer();
          default -> {}
        }
      }
      return new Fields(cid, name, owner, status);
    }

    Digest digest() {
      return Digest.of(cid, status == PinStatus.PINNED.number() ? name : name + " (not pinned)");
    }
  }

  private DatabaseScan() {}

  /// Returns the digest of each owner's requests. The result has a further entry if the pins or the
  /// index of the lists disagree with the requests. Every CID must have only one request.
  static Map<String, Digest> digests(Database database) throws IOException {
    // Closing the executor waits for its scan, also after a failure.
    try (ExecutorService executor = Executors.newSingleThreadExecutor();
        ReadView view = database.readView()) {
      CompletableFuture<Digest> pins =
          CompletableFuture.supplyAsync(() -> pins(database), executor);
      Map<Long, String> owners = owners(view);
      Map<String, Digest> found = new HashMap<>();
      Digest expectedEntries = Digest.EMPTY;
      try (DocumentCursor cursor = view.scan("requests", null)) {
        while (cursor.next()) {
          Fields request = Fields.of(cursor);
          String owner = owners.getOrDefault(request.owner(), "(unknown owner)");
          found.merge(owner, request.digest(), Digest::plus);
          expectedEntries =
              expectedEntries.plus(entry(cursor.id(), request.owner(), request.status()));
        }
      }
      Digest entries = entries(view);
      if (!pins.join().equals(found.values().stream().reduce(Digest.EMPTY, Digest::plus))) {
        found.put(PINS_DIFFER, pins.join());
      }
      if (!entries.equals(expectedEntries)) {
        found.put(INDEX_DIFFERS, entries);
      }
      return found;
    }
  }

  private static Map<Long, String> owners(ReadView view) throws IOException {
    Map<Long, String> names = new HashMap<>();
    try (DocumentCursor cursor = view.scan("owners", null)) {
      while (cursor.next()) {
        JsonNode owner = Client.JSON.readTree(cursor.json());
        names.put(owner.path("number").asLong(), cursor.id());
      }
    }
    return names;
  }

  private static Digest pins(Database database) {
    Digest all = Digest.EMPTY;
    try (ReadView view = database.readView();
        DocumentCursor cursor = view.scan("pins", null)) {
      while (cursor.next()) {
        all = all.plus(Fields.of(cursor).digest());
      }
    }
    return all;
  }

  private static Digest entries(ReadView view) {
    Digest all = Digest.EMPTY;
    try (IndexCursor cursor = view.entries("requests", "by-status").open()) {
      while (cursor.next()) {
        all = all.plus(entry(cursor.id(), (Long) cursor.value(0), (Long) cursor.value(1)));
      }
    }
    return all;
  }

  private static Digest entry(String id, long owner, long status) {
    return Digest.of(id, owner + " " + status);
  }
}
