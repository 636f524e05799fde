package dev.pinfold.feeds.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.feeds.HttpLink;
import dev.pinfold.feeds.RowJson;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A JSON client for OpenSearch.
record OpenSearchLink(HttpLink http) {
  JsonNode call(String method, String path, @Nullable Object body) throws IOException {
    return RowJson.MAPPER.readTree(
        http.body(
            http.call(
                method,
                path,
                "application/json",
                body == null ? new byte[0] : RowJson.write(body))));
  }

  /// The hits of all shards, or a failure.
  JsonNode search(String index, ObjectNode search) throws IOException {
    return call(
            "POST",
            index + "/_search?allow_partial_search_results=false",
            search.put("track_total_hits", false))
        .at("/hits/hits");
  }
}
