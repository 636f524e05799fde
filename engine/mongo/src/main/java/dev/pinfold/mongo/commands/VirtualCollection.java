package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.access.Account;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// A read-only collection whose data is stored elsewhere.
@FunctionalInterface
public interface VirtualCollection {
  /// Returns the documents that an account may see. The result may include documents that do not
  /// match the filter.
  Stream<BsonDocument> find(Account account, BsonDocument filter);
}
