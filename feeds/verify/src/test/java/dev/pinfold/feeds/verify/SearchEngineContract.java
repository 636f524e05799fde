package dev.pinfold.feeds.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.search.OpenSearchSink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The tests of [OpenSearchSink], for each engine that it supports.
abstract class SearchEngineContract extends SinkContract {
  @Override
  Sink sink(Row.Kind kind) {
    return new OpenSearchSink(remote(), name, kind);
  }

  @Override
  List<String> lines() throws Exception {
    return all("cid").flatMap(Pins::lines).toList();
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return byId(all("id"));
  }

  @Override
  void empty() throws Exception {
    call(remote(), "DELETE", "/" + name + "-*", "");
  }

  @Override
  AutoCloseable rejectAllRows(Flaky connection) throws IOException {
    String settings = "/" + name + "/_settings";
    call(remote(), "PUT", settings, "{\"index.default_pipeline\": \"deleted\"}");
    return () -> call(remote(), "PUT", settings, "{\"index.default_pipeline\": null}");
  }

  private Remote remote() {
    return Remote.open(system.url("http", ""));
  }

  private Stream<JsonNode> all(String key) throws IOException {
    call(remote(), "POST", "/" + name + "/_refresh", "");
    List<JsonNode> rows = new ArrayList<>();
    for (int before = -1; before < rows.size(); ) {
      before = rows.size();
      String after = rows.isEmpty() ? "" : "{\"search_after\": [" + rows.getLast().path(key) + "]}";
      rows.addAll(
          json(call(remote(), "POST", "/" + name + "/_search?size=5000&sort=" + key, after))
              .findValues("_source"));
    }
    return rows.stream();
  }

  @Test
  void answersSearchesAsTheStoreDoes() throws Exception {
    pins.change(3_000, 600);
    OpenSearchSink sink = new OpenSearchSink(remote(), name, Row.Kind.PINS);
    carry(feed(pins.source, sink));
    assertEqual();
    int found = 0;
    for (int i = 0; i < 300; i++) {
      found +=
          pins.assertAnswers(
              sink.index(pins.source, List.of(name)),
              i % 3 == 0 ? pins.query().withOwner(0) : pins.query());
    }
    assertTrue(found > 1_000, "only " + found);
  }

  @Test
  void findsTruncatedRequests() {
    pins.crowd(1, 1, 40);
    OpenSearchSink sink = new OpenSearchSink(remote(), name, Row.Kind.PINS);
    Feed feed = feed(pins.source, sink);
    carry(feed);
    // A check refreshes the index.
    check(feed);
    assertEquals(1, pins.assertAnswers(sink.index(pins.source, List.of(name)), Pins.ofCrowd(40)));
  }

  @Test
  void itemsThatAreToldToComeLaterAreNotSetAside() throws Exception {
    pins.change(100, 100);
    Feed feed = feed();
    feed.start(() -> false);
    awaitCurrent(feed);
    call(remote(), "PUT", "/" + name + "/_settings", "{\"index.blocks.write\": true}");
    pins.change(100, 100);
    await(feed, status -> String.valueOf(status.failure()).contains("cluster_block_exception"));
    call(remote(), "PUT", "/" + name + "/_settings", "{\"index.blocks.write\": null}");
    awaitCurrent(feed);
    assertEqual();
  }

  @Test
  void aRebuildKeepsAForeignIndex() throws Exception {
    call(remote(), "PUT", "/" + name + "-next/_doc/1", "{}");
    cancelBlockedRebuild();
    assertTrue(
        json(call(remote(), "GET", "/" + name + "-next/_doc/1", "")).path("found").asBoolean());
  }

  /// A proxy rejects the setting as Elastic Cloud Serverless does.
  @Test
  void createsItsIndexWithoutASettingThatIsUnavailable() throws Exception {
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            boolean rejects = body.contains("gc_deletes");
            String answer =
                rejects
                    ? "Settings [index.gc_deletes] are not available when running in serverless mode"
                    : call(
                        remote(),
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        body);
            exchange.sendResponseHeaders(rejects ? 400 : 200, 0);
            exchange.getResponseBody().write(answer.getBytes(UTF_8));
          }
        });
    proxy.start();
    try {
      pins.change(100, 50);
      URI url = URI.create("http://127.0.0.1:" + proxy.getAddress().getPort());
      carry(feed(pins.source, new OpenSearchSink(Remote.open(url), name, Row.Kind.PINS)));
      assertEqual();
    } finally {
      proxy.stop(0);
    }
  }

  @Test
  void leavesTheIndexOfAnotherAlone() throws Exception {
    call(remote(), "PUT", "/" + name + "/_doc/1", "{}");
    assertTrue(String.valueOf(feed().catchUp().failure()).contains("was not created by a feed"));
  }

  @Test
  void rebuild_aliasOfTheOperator_keepsItWithItsFilter() throws Exception {
    pins.want(1, 1, "visible");
    pins.want(2, 1, "hidden");
    Feed feed = feed();
    carry(feed);
    call(
        remote(),
        "PUT",
        "/" + name + "-*/_alias/own_" + name,
        "{\"filter\": {\"term\": {\"cid\": \"" + Pins.cid(1) + "\"}}}");
    feed.rebuild();
    carry(feed);
    assertEquals(
        1, json(call(remote(), "GET", "/own_" + name + "/_count", "")).path("count").asInt());
  }
}
