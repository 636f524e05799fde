package dev.pinfold.acceptance.released;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import dev.pinfold.systems.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.Document;

/// The documents of a fixture, on a server's MongoDB port.
final class Orders {

  private final String address = "127.0.0.1:" + Ports.free();

  /// Returns the options of a server that has this port.
  List<String> options() {
    return List.of("--set=mongodb.enabled=true", "--set=mongodb.listen=" + address);
  }

  MongoClient connect() {
    return MongoClients.create("mongodb://" + address + "/?serverSelectionTimeoutMS=180000");
  }

  static MongoCollection<Document> of(MongoClient client) {
    return client.getDatabase("shop").getCollection("orders");
  }

  static Document order(int number) {
    return Document.parse(
        "{_id: 'o%d', number: %1$d, note: 'Größe %1$d', items: [{n: 1.5}, null]}"
            .formatted(number));
  }

  void fill() {
    try (MongoClient client = connect()) {
      MongoCollection<Document> orders = of(client);
      orders.createIndex(new Document("number", 1), new IndexOptions().unique(true));
      orders.insertMany(IntStream.range(0, 20).mapToObj(Orders::order).toList());
      orders.updateOne(new Document("_id", "o3"), Document.parse("{$set: {number: 33}}"));
      orders.deleteOne(new Document("_id", "o4"));
    }
  }

  /// Returns the names of the indexes, and the documents in the order of the unique index.
  List<String> read() {
    try (MongoClient client = connect()) {
      List<String> lines = new ArrayList<>();
      of(client).listIndexes().map(index -> index.getString("name")).into(lines);
      return of(client).find().sort(new Document("number", 1)).map(Document::toJson).into(lines);
    }
  }
}
