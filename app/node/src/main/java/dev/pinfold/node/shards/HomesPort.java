package dev.pinfold.node.shards;

import dev.pinfold.http.admin.parts.Homes;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.mongo.store.TagMove;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.plan.RegionOverview;
import java.util.Map;
import java.util.function.Consumer;

/// Adapts a [Cluster] to the admin API's [Homes] interface.
record HomesPort(Cluster cluster) implements Homes {
  @Override
  public Consumer<JsonWriter> status() {
    RegionOverview all = cluster.homes().overview();
    return json -> {
      json.beginObject().beginArray("homes");
      all.homes().forEach(home -> print(home, json));
      json.endArray().beginArray("regions");
      all.regions().forEach(region -> print(region, json));
      json.endArray().endObject();
    };
  }

  private static void print(RegionOverview.HomeStatus status, JsonWriter json) {
    json.beginObject()
        .text("name", status.home().name())
        .text("region", status.home().region())
        .text("state", status.state())
        .text("slots", status.home().slots().toString())
        .number("shards", status.shards())
        .number("documents", status.documents())
        .number("bytes", status.bytes())
        .endObject();
  }

  private static void print(RegionOverview.RegionStatus status, JsonWriter json) {
    json.beginObject()
        .text("name", status.name())
        .number("nodes", status.nodes())
        .number("share", status.share())
        .number("shards", status.shards())
        .number("bytes", status.bytes())
        .endObject();
  }

  @Override
  public void add(String name, String region) {
    cluster.homes().add(name, region);
  }

  @Override
  public void move(String name, String region) {
    cluster.homes().move(name, region);
  }

  @Override
  public void share(Map<String, Integer> shares) {
    cluster.homes().share(shares);
  }

  @Override
  public String tag(String key, String home) {
    return cluster.homeTag(key, home);
  }

  @Override
  public Consumer<JsonWriter> locate(String id) {
    var location = cluster.homes().locate(id);
    return json -> {
      json.beginObject()
          .text("slot", "%06x".formatted(location.slot()))
          .number("shard", location.shard());
      if (location.home() != null) {
        json.text("home", location.home());
      }
      if (location.namedHome() != null) {
        json.text("named_home", location.namedHome());
      }
      json.beginObject("replicas");
      location.nodes().forEach(node -> json.text(node.name(), node.region()));
      json.endObject().endObject();
    };
  }

  @Override
  public Moved moveTag(String tag, String home) {
    String to = cluster.homeTag(cluster.homes().keyOf(tag), home);
    return new Moved(to, new TagMove(tag, to).run(cluster.database()));
  }
}
