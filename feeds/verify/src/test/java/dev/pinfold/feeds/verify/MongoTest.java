package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.databases.MongoSink;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("feeds")
final class MongoTest extends SinkContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.mongo(true);
  }

  @Override
  Sink sink(Row.Kind kind) {
    return new MongoSink(
        new Remote(system.url("mongodb", "/feeds"), "pinfold", Systems.SECRET, null), name, kind);
  }

  @Override
  List<String> lines() throws Exception {
    return all().flatMap(Pins::lines).toList();
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return byId(all());
  }

  @Override
  void empty() throws Exception {
    run("{drop: '" + name + "'}");
  }

  @BeforeAll
  void makeUser() {
    run("{createUser: 'pinfold', pwd: '" + Systems.SECRET + "', roles: ['readWrite']}");
  }

  @Override
  boolean refusePoison() {
    run("{collMod: '" + name + "', validator: {'document.n': {$ne: 'poison'}}}");
    return true;
  }

  @Override
  AutoCloseable rejectAllRows(Flaky connection) {
    run("{collMod: '" + name + "', validator: {absent: {$exists: true}}}");
    return () -> run("{collMod: '" + name + "', validator: {}}");
  }

  @Test
  void aRebuildKeepsAForeignCollection() throws Exception {
    run("{insert: '" + name + "_next', documents: [{_id: 'mine'}]}");
    cancelBlockedRebuild();
    name += "_next";
    assertEquals(List.of(json("{\"_id\": \"mine\"}")), all().toList());
  }

  private void run(String command) {
    try (MongoClient client = MongoClients.create(system.url("mongodb", "").toString())) {
      client.getDatabase("feeds").runCommand(BsonDocument.parse(command));
    }
  }

  private Stream<JsonNode> all() {
    try (MongoClient client = MongoClients.create(system.url("mongodb", "").toString())) {
      return client
          .getDatabase("feeds")
          .getCollection(name)
          .find()
          .map(found -> json(found.toJson()))
          .into(new ArrayList<>())
          .stream();
    }
  }
}
