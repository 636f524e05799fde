package dev.pinfold.node.shards;

import dev.pinfold.http.admin.parts.Homes;
import dev.pinfold.http.admin.parts.Shards;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.plan.Plan;
import dev.pinfold.shards.router.ShardedDatabase;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adapts a [ShardNode] to the admin API's [Shards] interface.
record ShardsPort(ShardNode node) implements Shards {
  @Override
  public Consumer<JsonWriter> status(int from, int limit) {
    Overview all = node.cluster().overview(from, limit);
    Map<Integer, Long> users = ((ShardedDatabase) node.cluster().database()).activeUsers(all);
    return json -> {
      json.beginObject()
          .number("epoch", all.epoch())
          .bool("balances", all.balances())
          .number("count", all.allShards())
          .number("under_way", all.underWay())
          .beginArray("nodes");
      all.nodes().forEach(seen -> print(seen, json));
      json.endArray().beginArray("shards");
      all.shards().forEach(seen -> print(seen, users.get(seen.shard().id()), json));
      json.endArray();
      if (all.next() != null) {
        json.number("next", all.next());
      }
      json.texts("alerts", all.alerts()).endObject();
    };
  }

  private static void print(Overview.NodeSeen seen, JsonWriter json) {
    json.beginObject()
        .text("name", seen.node().name())
        .text("address", seen.node().address())
        .text("region", seen.node().region())
        .text("zone", seen.node().zone())
        .text("state", seen.state())
        .number("copies", seen.copies())
        .number("bytes", seen.bytes())
        .number("capacity", seen.node().capacity())
        .endObject();
  }

  private static void print(Overview.ShardSeen seen, @Nullable Long users, JsonWriter json) {
    Shard shard = seen.shard();
    Load load = seen.load();
    json.beginObject()
        .number("id", shard.id())
        .text("slots", shard.id() == Shard.DIRECTORY ? "directory" : shard.slots().toString())
        .text("state", seen.state())
        .text("region", shard.region())
        .text("tier", shard.tier());
    if (seen.leader() != null) {
      json.text("leader", seen.leader());
    }
    json.beginObject("copies");
    for (Copy copy : shard.copies()) {
      json.text(copy.node(), copy.role().name().toLowerCase(Locale.ROOT));
    }
    json.endObject();
    if (load != null) {
      json.number("documents", load.documents())
          .number("bytes", load.allBytes())
          .number("requests_per_second", Math.round(load.rate()))
          .number("bytes_per_day", load.growth());
    }
    if (users != null) {
      json.number("active_users", users);
    }
    json.endObject();
  }

  private static Consumer<JsonWriter> print(Plan plan) {
    return json -> {
      json.beginObject().beginArray("steps");
      plan.steps()
          .forEach(
              step ->
                  json.beginObject()
                      .number("shard", step.shard())
                      .text("reason", step.reason().name().toLowerCase(Locale.ROOT))
                      .text("text", step.text())
                      .number("bytes", step.bytes())
                      .endObject());
      json.endArray().texts("stuck", plan.stuck()).endObject();
    };
  }

  @Override
  public Consumer<JsonWriter> plan(boolean begin) {
    return print(begin ? node.cluster().apply() : node.cluster().plan());
  }

  @Override
  public Consumer<JsonWriter> split(int shard, @Nullable String tier) {
    return print(node.cluster().split(shard, tier));
  }

  @Override
  public Homes homes() {
    return new HomesPort(node.cluster());
  }

  @Override
  public void drain(String name, boolean draining) {
    node.cluster().drain(name, draining);
  }
}
