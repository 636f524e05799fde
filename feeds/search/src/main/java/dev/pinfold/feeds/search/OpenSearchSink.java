package dev.pinfold.feeds.search;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Column;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.HttpLink;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.pins.RequestIndex;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stores rows in an aliased OpenSearch or Elasticsearch index, using only APIs that both support.
/// Fencing tokens are external versions, and the progress is stored in the mapping's `_meta`.
public final class OpenSearchSink implements Sink.Rebuildable {
  private static final Pace PACE =
      new Pace(100, 5_000, Duration.ofMillis(500), Duration.ofSeconds(10));

  private static final String TOMBSTONE_LIFETIME = "index.gc_deletes";

  private final OpenSearchLink link;
  private final String alias;
  private final String nextAlias;
  private final Row.Kind kind;

  public OpenSearchSink(Remote remote, String alias, Row.Kind kind) {
    this(new HttpLink(remote), alias, kind);
  }

  /// @param http closed with this sink
  public OpenSearchSink(HttpLink http, String alias, Row.Kind kind) {
    this.link = new OpenSearchLink(http);
    this.alias = alias;
    this.nextAlias = alias + "-next";
    this.kind = kind;
  }

  /// Returns an index that searches through this sink's connection, as long as it is open.
  ///
  /// @param aliases those of all parts of the feed
  public RequestIndex index(PinSource pins, List<String> aliases) {
    return new OpenSearchQuery(link, String.join(",", aliases), pins);
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public Copy open() throws IOException {
    return open(alias);
  }

  private Copy open(String name) throws IOException {
    if (behind(name) == null) {
      ObjectNode index = definition(kind);
      // An alias has one such index, so of two servers that make one, one fails.
      index.putObject("aliases").putObject(name).put("is_write_index", true);
      create("/" + alias + "-" + System.currentTimeMillis(), index);
    }
    return new Index(name);
  }

  /// Creates an index. Serverless services reject the setting for the lifetime of tombstones; their
  /// default is shorter, and a check repairs the effect of a write that is delayed beyond it.
  private void create(String path, ObjectNode index) throws IOException {
    HttpResponse<byte[]> answer =
        link.http().call("PUT", path, "application/json", RowJson.write(index));
    if (answer.statusCode() == 400 && link.http().reason(answer).contains(TOMBSTONE_LIFETIME)) {
      index.withObject("settings").remove(TOMBSTONE_LIFETIME);
      link.call("PUT", path, index);
    } else {
      link.http().body(answer);
    }
  }

  static ObjectNode definition(Row.Kind kind) throws IOException {
    String resource = kind == Row.Kind.PINS ? "pins-index.json" : "documents-index.json";
    try (InputStream json =
        Objects.requireNonNull(OpenSearchSink.class.getResourceAsStream(resource))) {
      ObjectNode index = RowJson.read(json.readAllBytes(), ObjectNode.class);
      if (kind == Row.Kind.PINS) {
        addMappings(index.withObject("mappings"), PinRow.COLUMNS);
      }
      return index;
    }
  }

  /// Maps each column by its type, unless the resource file overrides the mapping.
  private static void addMappings(ObjectNode parent, List<? extends Column<?>> columns) {
    ObjectNode overrides = parent.withObject("properties");
    ObjectNode properties = parent.putObject("properties");
    for (Column<?> column : columns) {
      ObjectNode field = properties.putObject(column.name());
      switch (column.type()) {
        case TEXT, ENUM, UUID, TEXT_ARRAY -> field.put("type", "keyword");
        case INT -> field.put("type", "integer");
        case LONG -> field.put("type", "long");
        case TIME, NULLABLE_TIME -> field.put("type", "date");
        case ROWS -> addMappings(overrides.withObject(column.name()), column.fields());
      }
      field.setAll(overrides.withObject(column.name()));
    }
  }

  @Override
  public Copy openNext() throws IOException {
    return open(nextAlias);
  }

  /// Returns the index that an alias points to, or null if the alias does not exist.
  private @Nullable String behind(String name) throws IOException {
    JsonNode found = link.call("GET", "/" + name + "/_mapping?ignore_unavailable=true", null);
    if (found.isEmpty()) {
      return null;
    }
    String index = found.fieldNames().next();
    if (found.size() > 1 || !found.path(index).at("/mappings/_meta").has("pinfold")) {
      throw new IOException(
          name + " already exists and was not created by a feed: give the feed another name");
    }
    return index;
  }

  @Override
  public void promote() throws IOException {
    String old = behind(alias);
    String next = behind(nextAlias);
    link.call("POST", "/" + nextAlias + "/_refresh", null);
    ArrayNode actions = RowJson.MAPPER.createArrayNode();
    ObjectNode aliases =
        old == null
            ? RowJson.MAPPER.createObjectNode()
            : link.call("GET", "/" + old + "/_alias", null).path(old).withObject("aliases");
    aliases.withObjectProperty(alias).put("is_write_index", true);
    // Operators' aliases move too, with their filters and routing.
    aliases.forEachEntry((name, settings) ->
        actions
            .addObject()
            .putObject("add")
            .put("index", next)
            .put("alias", name)
            .setAll((ObjectNode) settings));
    actions.addObject().putObject("remove").put("index", next).put("alias", nextAlias);
    if (old != null) {
      actions.addObject().putObject("remove_index").put("index", old);
    }
    link.call("POST", "/_aliases", Map.of("actions", actions));
  }

  @Override
  public void dropNext() throws IOException {
    String next = behind(nextAlias);
    if (next != null) {
      link.call("DELETE", "/" + next, null);
    }
  }

  @Override
  public void close() {
    link.http().close();
  }

  private final class Index implements Copy {
    private final String path;

    Index(String name) {
      this.path = "/" + name;
    }

    @Override
    public @Nullable String progress() throws IOException {
      String text =
          link.call("GET", path + "/_mapping?filter_path=*.mappings._meta", null)
              .findPath("_meta")
              .path("pinfold")
              .asText();
      return text.isEmpty() ? null : text;
    }

    @Override
    public void save(String progress, long stamp) throws IOException {
      link.call("PUT", path + "/_mapping", Map.of("_meta", Map.of("pinfold", progress)));
    }

    @Override
    public Map<String, Refusal> write(Batch batch) throws IOException {
      if (!batch.removed().isEmpty()) {
        // A deletion with a version makes an index that is missing, whatever require_alias says.
        link.call("GET", path + "/_alias", null);
      }
      byte[] lines =
          RowJson.bytes(json -> {
            for (Row row : batch.rows()) {
              action("index", row.key(), batch.stamp(), json);
              RowJson.line(json, row::members);
            }
            for (String key : batch.removed().keySet()) {
              action("delete", key, batch.stamp(), json);
            }
          });
      HttpResponse<byte[]> answer =
          link.http()
              .call(
                  "POST",
                  path + "/_bulk?require_alias=true&filter_path=items.*.status,items.*.error",
                  "application/x-ndjson",
                  lines);
      if (answer.statusCode() == 400
          && link.http().reason(answer).contains("action_request_validation_exception")) {
        throw new RefusedException(link.http().reason(answer), null);
      }
      return judge(batch.keys(), RowJson.MAPPER.readTree(link.http().body(answer)).path("items"));
    }

    @Override
    public List<Row> differing(List<Row> rows) throws IOException {
      JsonNode found =
          link.call("POST", path + "/_mget", Map.of("ids", rows.stream().map(Row::key).toList()))
              .path("docs");
      List<Row> differing = new ArrayList<>();
      for (int i = 0; i < rows.size(); i++) {
        if (!found.path(i).has("found")) {
          throw new IOException(reason(found.path(i).path("error")));
        }
        if (!found.path(i).path("_source").equals(RowJson.tree(rows.get(i)::members))) {
          differing.add(rows.get(i));
        }
      }
      return differing;
    }

    @Override
    public Page<String> keys(@Nullable String after, int max) throws IOException {
      ObjectNode search = RowJson.MAPPER.createObjectNode().put("size", max).put("_source", false);
      search.putArray("sort").addObject().putObject(kind.key()).put("missing", "_first");
      if (after == null) {
        link.call("POST", path + "/_refresh", null);
      } else {
        search.putArray("search_after").add(after);
      }
      JsonNode hits = link.search(path, search);
      return new Page<>(
          hits.findValuesAsText("_id"),
          hits.size() < max ? null : hits.path(max - 1).at("/sort/0").asText(""));
    }
  }

  private static void action(String verb, String key, long stamp, JsonGenerator json)
      throws IOException {
    RowJson.line(
        json,
        _ -> {
          json.writeObjectFieldStart(verb);
          json.writeStringField("_id", key);
          json.writeNumberField("version", stamp);
          json.writeStringField("version_type", "external");
          json.writeEndObject();
        });
  }

  private static Map<String, Copy.Refusal> judge(List<String> keys, JsonNode items)
      throws IOException {
    if (items.size() != keys.size()) {
      throw new IOException(
          "the bulk response has " + items.size() + " items, expected " + keys.size());
    }
    Map<String, Copy.Refusal> refusals = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      JsonNode item = items.path(i).elements().next();
      int status = item.path("status").asInt();
      // 409: it has this write already, or a later one.
      if (item.has("error") && status != 409) {
        boolean isOfIndex = item.at("/error/type").asText().startsWith("index_");
        refusals.put(
            keys.get(i), new Copy.Refusal(reason(item.path("error")), status == 400 && !isOfIndex));
      }
    }
    return refusals;
  }

  private static String reason(JsonNode error) {
    return error.path("type").asText() + ": " + error.path("reason").asText();
  }
}
