package dev.pinfold.mongo.store;

import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.language.Update;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The target of a command's reads and writes: the database itself or a transaction. For use by one
/// thread at a time.
public interface Workspace {
  /// Returns the results of a query. The caller must close the stream.
  Stream<BsonDocument> find(Namespace namespace, Selection selection);

  /// Returns the ids of all documents that may match. The caller must close the stream.
  default Stream<BsonValue> candidates(Namespace namespace, Selection selection) {
    List<BsonValue> ids = Pushdown.ids(selection);
    return ids != null && ids.size() == 1
        ? ids.stream().filter(id -> Ids.fits(Ids.key(id)))
        : find(namespace, selection).map(Ids::of);
  }

  /// Atomically inserts documents that already have ids.
  void insert(Namespace namespace, List<BsonDocument> documents);

  /// Updates or deletes a document. Returns null if it does not exist or does not match.
  @Nullable Change edit(Namespace namespace, BsonValue id, Edit edit);

  /// An update or deletion of one document.
  ///
  /// @param update the update, or null to delete
  /// @param check throws to reject the result; null if the whole result is not needed
  record Edit(
      Predicate<BsonDocument> matches, @Nullable Update update, @Nullable Consumer<Change> check) {
    @Nullable Change of(@Nullable BsonDocument before) {
      if (before == null || !matches.test(before)) {
        return null;
      }
      BsonDocument after = update == null ? null : update.apply(before);
      Change change = new Change(before, after, update != null && update.replaces(before));
      if (after != null && check != null) {
        check.accept(change);
      }
      return change;
    }
  }
}
