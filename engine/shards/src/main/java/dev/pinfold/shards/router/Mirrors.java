package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads and updates the directory's mirrors of collections. A stored version starts with the
/// collection's number, so the mirror of a dropped collection is never used.
record Mirrors(Catalog catalog) {
  private static final int BYTES_MAX = 8 << 20;

  /// Updates a mirror by compare-and-set. The collection is read after the version that the update
  /// replaces, so a mirror never goes back in time.
  void update(String collection, Supplier<String> version) {
    while (true) {
      CollectionInfo listing = catalog.find(collection);
      if (listing == null) {
        return;
      }
      Reply.Mirrored stored = ask(new Request.ReadMirror(collection, false), Reply.Mirrored.class);
      String current = prefix(listing) + version.get();
      if (current.equals(stored.version())) {
        return;
      }
      Request write =
          new Request.WriteMirror(collection, stored.version(), current, documents(collection));
      if (ask(write, Boolean.class)) {
        return;
      }
    }
  }

  private static String prefix(CollectionInfo listing) {
    return listing.number() + "/";
  }

  /// Returns the JSON of all documents by id, or null if they are too large.
  private @Nullable Map<String, byte[]> documents(String collection) {
    Map<String, byte[]> documents = new HashMap<>();
    long bytes = 0;
    try (ReadView view = new ShardedView(catalog.router(), catalog, false);
        DocumentCursor all = view.scan(collection, null)) {
      while (all.next()) {
        byte[] json = all.json();
        bytes += all.id().length() + json.length;
        if (bytes > BYTES_MAX) {
          return null;
        }
        documents.put(all.id(), json);
      }
    }
    return documents;
  }

  ShardIsolation.Mirror read(String collection, @Nullable String known) {
    CollectionInfo listing = catalog.find(collection);
    if (listing == null) {
      return new ShardIsolation.Mirror("", Map.of());
    }
    // Releases before 1.0.0 changed the collection without its mirror.
    if (catalog.map().listing(ShardedDatabase.ISOLATION) != null) {
      String prefix = prefix(listing);
      Reply.Mirrored stored = ask(new Request.ReadMirror(collection, false), Reply.Mirrored.class);
      if (known != null && (prefix + known).equals(stored.version())) {
        return new ShardIsolation.Mirror(known, null);
      }
      stored = ask(new Request.ReadMirror(collection, true), Reply.Mirrored.class);
      String version = stored.version();
      if (stored.documents() != null && version != null && version.startsWith(prefix)) {
        return new ShardIsolation.Mirror(version.substring(prefix.length()), stored.documents());
      }
    }
    throw new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.SHARD_UNAVAILABLE,
            "a shard is unavailable, and the shard directory has no mirror of " + collection));
  }

  private <T> T ask(Request request, Class<T> reply) {
    Router router = catalog.router();
    return router.retry(() -> router.ask(Shard.DIRECTORY, request, reply));
  }
}
