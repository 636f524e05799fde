package dev.pinfold.feeds.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("feeds")
final class BigQueryTest extends WarehouseContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.bigQuery(true);
  }

  @Override
  String driverName() {
    return "bigquery";
  }

  @Override
  Remote remote() {
    return Remote.open(
        URI.create("bigquery://my-project/feeds?location=EU&endpoint=" + system.url("http", "")));
  }

  @Override
  List<List<String>> query(String sql) throws IOException {
    byte[] request =
        RowJson.write(Map.of("query", sql, "useLegacySql", false, "maxResults", 1_000_000));
    JsonNode result =
        json(
            call(
                Remote.open(system.url("http", "")),
                "POST",
                "/bigquery/v2/projects/my-project/queries",
                new String(request, UTF_8)));
    if (result.has("errors")) {
      throw new IOException(result.path("errors").toString());
    }
    return result
        .path("rows")
        .valueStream()
        .map(row -> row.path("f").valueStream().map(cell -> cell.path("v").asText()).toList())
        .toList();
  }
}
