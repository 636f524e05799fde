package dev.pinfold.mongo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.pinfold.documents.Database;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.bson.BsonDocument;
import org.junit.jupiter.api.function.Executable;

/// A server with the official driver in front of it.
final class Served implements AutoCloseable {
  static final MongoServer.Options HERE =
      MongoServer.Options.at(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));

  final Database database;
  final MongoServer server;
  final MongoClient client;

  Served(Path directory, MongoServer.Options options) {
    database = Database.open(directory);
    server = MongoServer.start(database, options);
    client = MongoClients.create(server.uri());
  }

  static BsonDocument json(String text) {
    return BsonDocument.parse(text);
  }

  MongoCollection<BsonDocument> collection(String name) {
    return client.getDatabase("test").getCollection(name, BsonDocument.class);
  }

  static void assertCode(int code, Executable work) {
    MongoException failure = assertThrows(MongoException.class, work);
    assertEquals(code, failure.getCode(), failure::toString);
  }

  @Override
  public void close() {
    client.close();
    server.close();
    database.close();
  }
}
