package dev.pinfold.feeds.search;

import com.algolia.api.SearchClient;
import com.algolia.config.CallType;
import com.algolia.config.ClientOptions;
import com.algolia.config.Host;
import com.algolia.exceptions.AlgoliaApiException;
import com.algolia.exceptions.AlgoliaRuntimeException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Stores rows in an Algolia index, using the official client. Algolia applies an index's tasks in
/// order, so the progress, stored in the `userData` setting, is applied after the rows. Algolia has
/// no row versions, so the next check repairs the effect of a delayed write.
public final class AlgoliaSink implements Sink.Rebuildable {
  /// Each call is paid for.
  private static final Pace PACE =
      new Pace(100, 1_000, Duration.ofSeconds(2), Duration.ofMinutes(1));

  private static final Map<String, Object> OF_PINS =
      Map.of(
          "searchableAttributes",
              List.of("requests.name", "requests.tags", "requests.metadata.value", "cid"),
          "attributesForFaceting", List.of("status", "requests.owner", "requests.tags"));

  private final SearchClient client;
  private final String name;
  private final String nextName;
  private final Row.Kind kind;

  /// @param host null for those of the application
  public AlgoliaSink(
      String application, String key, @Nullable URI host, String name, Row.Kind kind) {
    ClientOptions.Builder options =
        ClientOptions.builder().setConnectTimeout(Remote.CONNECTING).setReadTimeout(Remote.CALLING);
    if (host != null) {
      options.setHosts(
          List.of(
              new Host(
                  host.getHost(),
                  EnumSet.allOf(CallType.class),
                  host.getScheme(),
                  host.getPort())));
    }
    this.client = new SearchClient(application, key, options.build());
    this.name = name;
    this.nextName = name + "-next";
    this.kind = kind;
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public Copy open() throws IOException {
    Index index = new Index(name);
    if (index.settings() == null) {
      index.set(kind == Row.Kind.PINS ? OF_PINS : Map.of("userData", Map.of()));
    }
    return index;
  }

  /// The second index gets what people have tuned in the first.
  @Override
  public Copy openNext() throws IOException {
    Index index = new Index(nextName);
    JsonNode settings = index.settings();
    if (settings != null && !isOurs(settings)) {
      throw new IOException(
          nextName
              + " already exists and was not created by a feed: rename it, or cancel the rebuild");
    }
    if (settings == null) {
      index.await(
          new Index(name)
              .post(
                  "operation",
                  Map.of(
                      "operation",
                      "copy",
                      "destination",
                      nextName,
                      "scope",
                      List.of("settings", "rules", "synonyms"))));
      index.save("", 0);
    }
    return index;
  }

  @Override
  public void promote() throws IOException {
    Index next = new Index(nextName);
    next.await(next.post("operation", Map.of("operation", "move", "destination", name)));
  }

  @Override
  public void dropNext() throws IOException {
    Index next = new Index(nextName);
    JsonNode settings = next.settings();
    if (settings != null && isOurs(settings)) {
      next.await(call(() -> client.customDelete("1/indexes/" + nextName)));
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
  }

  private static boolean isOurs(JsonNode settings) {
    return settings.path("userData").has("pinfold");
  }

  private static JsonNode call(Supplier<Object> call) throws IOException {
    try {
      return RowJson.MAPPER.readTree(RowJson.write(call.get()));
    } catch (AlgoliaRuntimeException e) {
      throw new IOException("Algolia: " + e.getMessage(), e);
    }
  }

  private static boolean hasStatus(IOException failure, int status) {
    return failure.getCause() instanceof AlgoliaApiException answer
        && answer.getStatusCode() == status;
  }

  private static ObjectNode record(Row row) {
    return RowJson.tree(row::members).put("objectID", row.key());
  }

  /// Algolia keeps numbers as doubles.
  private static int compare(JsonNode one, JsonNode other) {
    if (one.isNumber() && other.isNumber()) {
      return Double.compare(one.doubleValue(), other.doubleValue());
    }
    return one.equals(other) ? 0 : 1;
  }

  private final class Index implements Copy {
    private final String index;

    /// The last task, if it may not be done.
    private @Nullable JsonNode pending;

    Index(String index) {
      this.index = index;
    }

    JsonNode post(String what, Object body) throws IOException {
      return call(() -> client.customPost("1/indexes/" + index + "/" + what, Map.of(), body));
    }

    void await(@Nullable JsonNode task) throws IOException {
      if (task != null) {
        call(() -> client.waitForTask(index, task.path("taskID").asLong()));
      }
      pending = null;
    }

    @Nullable JsonNode settings() throws IOException {
      try {
        return call(() -> client.customGet("1/indexes/" + index + "/settings"));
      } catch (IOException e) {
        if (hasStatus(e, 404)) {
          return null;
        }
        throw e;
      }
    }

    void set(Map<String, Object> settings) throws IOException {
      await(call(() -> client.customPut("1/indexes/" + index + "/settings", Map.of(), settings)));
    }

    @Override
    public @Nullable String progress() throws IOException {
      JsonNode settings = settings();
      String text = settings == null ? "" : settings.at("/userData/pinfold").asText();
      return text.isEmpty() ? null : text;
    }

    @Override
    public void save(String progress, long stamp) throws IOException {
      set(Map.of("userData", Map.of("pinfold", progress)));
    }

    @Override
    public Map<String, Refusal> write(Batch batch) throws IOException {
      List<Object> requests = new ArrayList<>();
      batch
          .rows()
          .forEach(row -> requests.add(Map.of("action", "updateObject", "body", record(row))));
      batch
          .removed()
          .keySet()
          .forEach(
              key ->
                  requests.add(Map.of("action", "deleteObject", "body", Map.of("objectID", key))));
      try {
        pending = post("batch", Map.of("requests", requests));
        return Map.of();
      } catch (IOException e) {
        throw hasStatus(e, 400) || hasStatus(e, 413)
            ? new RefusedException(String.valueOf(e.getMessage()), e)
            : e;
      }
    }

    @Override
    public List<Row> differing(List<Row> rows) throws IOException {
      await(pending);
      List<Map<String, String>> wanted =
          rows.stream().map(row -> Map.of("indexName", index, "objectID", row.key())).toList();
      JsonNode found = new Index("*").post("objects", Map.of("requests", wanted)).path("results");
      return IntStream.range(0, rows.size())
          .filter(i -> !record(rows.get(i)).equals(AlgoliaSink::compare, found.path(i)))
          .mapToObj(rows::get)
          .toList();
    }

    @Override
    public Page<String> keys(@Nullable String after, int max) throws IOException {
      await(pending);
      try {
        JsonNode page =
            post(
                "browse",
                after == null
                    ? Map.of("hitsPerPage", max, "attributesToRetrieve", List.of("objectID"))
                    : Map.of("cursor", after));
        return new Page<>(
            page.path("hits").findValuesAsText("objectID"), page.path("cursor").textValue());
      } catch (IOException e) {
        if (after != null && hasStatus(e, 400)) {
          // The cursor is too old.
          return keys(null, max);
        }
        throw e;
      }
    }
  }
}
