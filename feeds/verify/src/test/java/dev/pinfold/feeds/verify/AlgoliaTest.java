package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.DocumentRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.search.AlgoliaSink;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("feeds")
final class AlgoliaTest extends SinkContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.algolia(true);
  }

  @Override
  Sink sink(Row.Kind kind) {
    return new AlgoliaSink("pinfold", Systems.SECRET, system.url("http", ""), name, kind);
  }

  @Override
  List<String> lines() throws Exception {
    return post("browse").flatMap(Pins::lines).toList();
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return byId(post("browse"));
  }

  @Override
  void empty() throws Exception {
    assertEquals(0, post("clear").count());
  }

  @Test
  void aRebuildKeepsAForeignIndex() throws Exception {
    String live = name;
    name = live + "-next";
    try (Sink other = sink(Row.Kind.DOCUMENTS);
        Copy copy = other.open()) {
      assertEquals(
          Map.of(), copy.write(new Batch(List.of(new DocumentRow("mine", "1")), Map.of(), 1)));
    }
    name = live;
    cancelBlockedRebuild();
    name = live + "-next";
    assertEquals(Map.of("mine", json("1")), documents());
  }

  private Stream<JsonNode> post(String what) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpRequest request =
          HttpRequest.newBuilder(system.url("http", "/1/indexes/" + name + "/" + what))
              .header("x-algolia-api-key", Systems.SECRET)
              .POST(HttpRequest.BodyPublishers.ofString("{\"hitsPerPage\": 100000}"))
              .build();
      return json(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .path("hits")
          .valueStream();
    }
  }
}
