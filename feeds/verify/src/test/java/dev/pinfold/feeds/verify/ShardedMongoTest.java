package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.databases.MongoSink;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A feed to a collection that is sharded by `cid` over two shards, one of them the config server.
@Tag("feeds")
final class ShardedMongoTest extends WithPins {
  private static SystemProcess replicaSet(String name, String role) throws IOException {
    SystemProcess member = Systems.mongo(false, List.of(role, "--replSet", name));
    try (MongoClient client = MongoClients.create(member.url("mongodb", "").toString())) {
      admin(
          client,
          "{replSetInitiate: {_id: '%s', members: [{_id: 0, host: '127.0.0.1:%d'}]}}"
              .formatted(name, member.port()));
    }
    return member;
  }

  private static void admin(MongoClient client, String command) {
    client.getDatabase("admin").runCommand(BsonDocument.parse(command));
  }

  @Test
  void writesAndRebuildsAShardedCollection() throws Exception {
    heartbeat = Duration.ofSeconds(1);
    try (SystemProcess config = replicaSet("config", "--configsvr");
        SystemProcess shard = replicaSet("other", "--shardsvr");
        SystemProcess router = Systems.mongos(config);
        MongoClient client = MongoClients.create(router.url("mongodb", "").toString())) {
      admin(client, "{addShard: 'other/127.0.0.1:" + shard.port() + "'}");
      admin(client, "{transitionFromDedicatedConfigServer: 1}");
      admin(client, "{shardCollection: 'feeds.pins', key: {cid: 'hashed'}}");
      Remote remote = Remote.open(router.url("mongodb", "/feeds"));
      Feed feed =
          feed(pins.source, new MongoSink(remote, "pins", Row.Kind.PINS), Clock.systemUTC());
      for (int round = 0; round < 2; round++) {
        pins.change(300, 100);
        carry(feed);
      }
      assertEquals(0, check(feed));
      feed.rebuild();
      assertTrue(String.valueOf(feed.catchUp().failure()).contains("sh.shardCollection"));
      admin(client, "{shardCollection: 'feeds.pins_next', key: {cid: 'hashed'}}");
      carry(feed);
      assertSameLines(
          pins.lines(),
          client.getDatabase("feeds").getCollection("pins").find().into(new ArrayList<>()).stream()
              .flatMap(found -> Pins.lines(SinkContract.json(found.toJson())))
              .toList());
      Document statistics =
          client.getDatabase("feeds").runCommand(new Document("collStats", "pins"));
      assertEquals(2, statistics.get("shards", Document.class).size());
      feed.close();
    }
  }
}
