package dev.pinfold.pins.names;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.names.Resolution.Mark;
import dev.pinfold.pins.names.Resolution.Target;
import dev.pinfold.pins.names.Versions.Creation;
import dev.pinfold.pins.names.Versions.Version;
import dev.pinfold.pins.records.RecordJson;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Encodes a [TrackedName] as a registry record.
final class NameJson {

  private NameJson() {}

  static byte[] encode(TrackedName name) {
    ObjectNode json =
        RecordJson.readOrEmpty(null)
            .put("owner", name.owner())
            .put("path", name.path().toString())
            .put("created", name.created().toString())
            .put("interval_millis", name.settings().interval().toMillis())
            .put("keep", name.settings().keep())
            .put("removal", name.removal().name().toLowerCase(Locale.ROOT))
            .put("refresh", name.refresh());
    write(name.settings().spec(), json.putObject("pin"));

    Resolution resolution = name.resolution();
    putObject(
        json,
        "target",
        resolution.target(),
        (target, to) -> to.put("path", target.path()).put("cid", target.cid().toString()));
    putObjects(
        json,
        "marks",
        resolution.marks(),
        (mark, to) ->
            to.put("name", mark.name())
                .put("sequence", Long.toUnsignedString(mark.sequence()))
                .put("validity", mark.validity().toString()));
    putText(json, "attempted", resolution.attempted());
    putText(json, "succeeded", resolution.succeeded());
    putObject(json, "error", resolution.error(), NameJson::writeError);

    Versions versions = name.versions();
    putObjects(json, "complete", versions.complete(), NameJson::writeVersion);
    putObject(json, "pending", versions.pending(), NameJson::writeVersion);
    putObject(
        json,
        "creation",
        versions.creation(),
        (creation, to) -> {
          writeVersion(creation.version(), to);
          putText(to, "replaced", creation.replaced());
        });
    putObjects(json, "obsolete", versions.obsolete(), NameJson::writeVersion);
    putObjects(json, "rejections", versions.rejections(), NameJson::writeError);
    return RecordJson.write(json);
  }

  static TrackedName decode(byte[] record) {
    JsonNode json = RecordJson.read(record);
    return new TrackedName(
        json.path("owner").asInt(),
        NamePath.parse(json.path("path").asText()),
        time(json.path("created")),
        new TrackedName.Settings(
            Duration.ofMillis(json.path("interval_millis").asLong()),
            json.path("keep").asInt(),
            spec(json.path("pin"))),
        TrackedName.Removal.valueOf(json.path("removal").asText().toUpperCase(Locale.ROOT)),
        json.path("refresh").asBoolean(),
        new Resolution(
            optional(
                json.path("target"),
                target -> new Target(target.path("path").asText(), cid(target.path("cid")))),
            list(
                json.path("marks"),
                mark ->
                    new Mark(
                        mark.path("name").asText(),
                        Long.parseUnsignedLong(mark.path("sequence").asText()),
                        time(mark.path("validity")))),
            optional(json.path("attempted"), NameJson::time),
            optional(json.path("succeeded"), NameJson::time),
            optional(json.path("error"), NameJson::error)),
        new Versions(
            list(json.path("complete"), NameJson::version),
            optional(json.path("pending"), NameJson::version),
            optional(
                json.path("creation"),
                creation ->
                    new Creation(
                        version(creation), optional(creation.path("replaced"), NameJson::request))),
            list(json.path("obsolete"), NameJson::version),
            list(json.path("rejections"), NameJson::error)));
  }

  private static void write(PinSpec spec, ObjectNode json) {
    json.put("name", spec.name())
        .put("replication_min", spec.replicationMin())
        .put("replication_max", spec.replicationMax())
        .put("priority", spec.priority().word());
    spec.metadata().forEach(json.putObject("metadata")::put);
    spec.origins().forEach(json.putArray("origins")::add);
    spec.userAllocations().forEach(json.putArray("user_allocations")::add);
    spec.tags().forEach(json.putArray("tags")::add);
  }

  private static PinSpec spec(JsonNode json) {
    Map<String, String> metadata = new TreeMap<>();
    json.path("metadata").forEachEntry((key, value) -> metadata.put(key, value.asText()));
    return new PinSpec.Builder()
        .name(json.path("name").asText())
        .replication(json.path("replication_min").asInt(), json.path("replication_max").asInt())
        .priority(Priority.of(json.path("priority").asText()).orElseThrow())
        .metadata(metadata)
        .origins(list(json.path("origins"), JsonNode::asText))
        .userAllocations(list(json.path("user_allocations"), JsonNode::asText))
        .tags(list(json.path("tags"), JsonNode::asText))
        .build();
  }

  private static void writeVersion(Version version, ObjectNode json) {
    json.put("cid", version.cid().toString())
        .put("request", version.request().toString())
        .put("retained", version.retained())
        .put("since", version.since().toString());
  }

  private static Version version(JsonNode json) {
    return new Version(
        cid(json.path("cid")),
        request(json.path("request")),
        json.path("retained").asBoolean(),
        time(json.path("since")));
  }

  private static void writeError(NameError error, ObjectNode json) {
    json.put("code", error.code()).put("message", error.message()).put("at", error.at().toString());
    putText(json, "cid", error.cid());
  }

  private static NameError error(JsonNode json) {
    return new NameError(
        json.path("code").asText(),
        json.path("message").asText(),
        time(json.path("at")),
        optional(json.path("cid"), NameJson::cid));
  }

  private static Instant time(JsonNode json) {
    return Instant.parse(json.asText());
  }

  private static Cid cid(JsonNode json) {
    return Cid.parse(json.asText());
  }

  private static RequestId request(JsonNode json) {
    return RequestId.parse(json.asText()).orElseThrow();
  }

  private static void putText(ObjectNode json, String field, @Nullable Object value) {
    if (value != null) {
      json.put(field, value.toString());
    }
  }

  private static <T> void putObject(
      ObjectNode json, String field, @Nullable T value, BiConsumer<T, ObjectNode> writer) {
    if (value != null) {
      writer.accept(value, json.putObject(field));
    }
  }

  private static <T> void putObjects(
      ObjectNode json, String field, Collection<T> values, BiConsumer<T, ObjectNode> writer) {
    values.forEach(value -> writer.accept(value, json.withArrayProperty(field).addObject()));
  }

  private static <T> @Nullable T optional(JsonNode json, Function<JsonNode, T> reader) {
    return json.isMissingNode() ? null : reader.apply(json);
  }

  private static <T> List<T> list(JsonNode json, Function<JsonNode, T> reader) {
    return json.valueStream().map(reader).toList();
  }
}
