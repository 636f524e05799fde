package dev.pinfold.mongo.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.Document;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.value.Path;
import java.util.List;
import org.bson.BsonString;

/// Replaces the hash tag in the ids of all documents that have it, in one transaction. It works on
/// the stored documents, so it also moves those that were not written through MongoDB's protocol.
///
/// @param from the old hash tag, with its braces
/// @param to the new hash tag
public record TagMove(String from, String to) {
  private static final int DOCUMENTS_MAX = 50_000;
  private static final long BYTES_MAX = 64 << 20;

  /// The number of documents that are read at once, so that a rejection needs little memory.
  private static final int PAGE = 16;

  private static final Path ID_FIELD = Path.of(Ids.MEMBER);

  /// Moves the documents of all collections, and returns their number.
  ///
  /// @throws ProblemException `tag_too_large`, or `document_exists` if a new id is in use
  public int run(Database database) {
    if (from.equals(to)) {
      return 0;
    }
    // The server's own records, such as change events, stay where they are.
    List<String> collections =
        database.collections().stream().filter(name -> !name.startsWith("$")).toList();
    return database.transact(transaction -> move(transaction, collections));
  }

  private int move(DatabaseTransaction transaction, List<String> collections) {
    Query query = new Query(new Filter.Prefix(Path.of("_id"), from), Sort.NONE, PAGE, null);
    int documents = 0;
    long bytes = 0;
    for (String collection : collections) {
      for (List<Document> page = transaction.findForUpdate(collection, query);
          !page.isEmpty();
          page = transaction.findForUpdate(collection, query)) {
        for (Document document : page) {
          bytes += document.json().length;
          if (++documents > DOCUMENTS_MAX || bytes > BYTES_MAX) {
            throw tooLarge();
          }
          move(transaction, collection, document);
        }
      }
    }
    return documents;
  }

  private void move(DatabaseTransaction transaction, String collection, Document document) {
    String id = to + document.id().substring(from.length());
    byte[] field = transaction.get(collection, document.id(), ID_FIELD);
    // The deletion frees the document's unique values.
    transaction.delete(collection, document.id());
    transaction.insert(collection, id, document.json());
    if (field != null && StoredJson.read(field).equals(new BsonString(document.id()))) {
      transaction.set(collection, id, ID_FIELD, StoredJson.write(new BsonString(id)));
    }
  }

  private ProblemException tooLarge() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.LIMIT,
            ErrorCodes.TAG_TOO_LARGE,
            "hash tag "
                + from
                + " has more than "
                + DOCUMENTS_MAX
                + " documents or "
                + (BYTES_MAX >> 20)
                + " MiB, the limits of one move: copy them in the application"));
  }
}
