package dev.pinfold.mongo.commands;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.mongo.store.IdConditions;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Derives the hash tag of a receipt from a command, so that a retry finds the receipt on any
/// server. A write has the tag of its first statement. A commit has the tag in its recovery token,
/// which drivers copy from the responses within the transaction.
final class ReceiptTags {
  private static final String TOKEN = "recoveryToken";
  private static final String NUMBER = "txnNumber";
  private static final String TAG = "tag";

  private ReceiptTags() {}

  static @Nullable String of(Fields command) {
    return switch (command.of()) {
      case "commitTransaction" -> ofId(command.document(TOKEN).get(TAG));
      case "insert" -> ofId(first(command, "documents").get("_id"));
      case "update" -> ofFilter(first(command, "updates").get("q"));
      case "delete" -> ofFilter(first(command, "deletes").get("q"));
      case "findAndModify", "findandmodify" -> ofFilter(command.all().get("query"));
      default -> null;
    };
  }

  /// Adds the recovery token to a response within a transaction.
  static void addToken(BsonDocument response, long number, @Nullable String tag) {
    response.put(TOKEN, Values.document(NUMBER, number, TAG, tag));
  }

  /// Returns whether a commit has the recovery token of its transaction. The Java driver omits it
  /// when the application repeats a commit.
  static boolean hasToken(Fields commit, long number) {
    return commit.document(TOKEN).get(NUMBER) instanceof BsonNumber given
        && given.longValue() == number;
  }

  private static BsonDocument first(Fields command, String field) {
    return command.all().get(field) instanceof BsonArray statements
            && !statements.isEmpty()
            && statements.getFirst() instanceof BsonDocument first
        ? first
        : new BsonDocument();
  }

  private static @Nullable String ofId(@Nullable BsonValue id) {
    return id instanceof BsonString text ? HashTags.of(text.getValue()) : null;
  }

  private static @Nullable String ofFilter(@Nullable BsonValue filter) {
    try {
      return filter == null ? null : IdConditions.tag(filter);
    } catch (BsonInvalidOperationException | ProblemException _) {
      // The statement reports its invalid filter when it runs.
      return null;
    }
  }
}
