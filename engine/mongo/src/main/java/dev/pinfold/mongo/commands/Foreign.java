package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.access.Account;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// A collection that is kept elsewhere, and can only be read.
@FunctionalInterface
public interface Foreign {
  /// The documents that an account may see, at least those that match a filter.
  Stream<BsonDocument> find(Account account, BsonDocument filter);
}
