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

/// Where a command reads and writes: the database itself, or a transaction. Used by one thread at a
/// time.
public interface Workspace {
  /// The documents of a selection, to be closed.
  Stream<BsonDocument> find(Namespace namespace, Selection selection);

  /// The ids of all documents that may match, to be closed.
  default Stream<BsonValue> candidates(Namespace namespace, Selection selection) {
    List<BsonValue> ids = Pushdown.ids(selection);
    return ids != null && ids.size() == 1
        ? ids.stream().filter(id -> Ids.fits(Ids.key(id)))
        : find(namespace, selection).map(Ids::of);
  }

  /// Inserts documents that have ids: all of them, or none.
  void insert(Namespace namespace, List<BsonDocument> documents);

  /// Changes a document, if it is there and matches; else returns null.
  @Nullable Change edit(Namespace namespace, BsonValue id, Edit edit);

  /// What is to become of a document.
  ///
  /// @param update null to delete
  /// @param check refuses a result; null if nobody looks at the whole of it
  record Edit(
      Predicate<BsonDocument> matches,
      @Nullable Update update,
      @Nullable Consumer<BsonDocument> check) {
    @Nullable Change of(@Nullable BsonDocument before) {
      if (before == null || !matches.test(before)) {
        return null;
      }
      BsonDocument after = update == null ? null : update.apply(before);
      if (after != null && check != null) {
        check.accept(after);
      }
      return new Change(before, after, update != null && update.isReplacement());
    }
  }
}
