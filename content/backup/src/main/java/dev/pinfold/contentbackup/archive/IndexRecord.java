package dev.pinfold.contentbackup.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.records.RecordJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The index's record for one CID. It lists every copy, so packs can be added and removed in any
/// order.
///
/// @param copies in the order in which they were indexed
/// @param unpinned null unless the last review found no request for the CID
/// @param owners null if only release 1.0.0 has recorded the CID
record IndexRecord(
    List<ArchivedPin> copies, @Nullable Unpinned unpinned, @Nullable ContentOwners owners) {

  /// The start of a retention period.
  ///
  /// @param since the [retention time][MaintenanceLease#retentionTime] at the start
  /// @param event the time of the pin's last event in milliseconds, or 0. A different event shows
  /// that the CID may have been pinned between two reviews
  record Unpinned(long since, long event) {}

  /// Returns the copy to read: preferably intact, then recursive, then the newest.
  @Nullable ArchivedPin best() {
    return copies.stream()
        .reduce((older, newer) -> rank(newer) >= rank(older) ? newer : older)
        .orElse(null);
  }

  private static int rank(ArchivedPin copy) {
    return (copy.damaged() ? 0 : 2) + (copy.mode() == PinMode.RECURSIVE ? 1 : 0);
  }

  @Nullable ArchivedPin in(String pack) {
    return copies.stream().filter(copy -> copy.pack().equals(pack)).findFirst().orElse(null);
  }

  IndexRecord with(ArchivedPin copy) {
    return in(copy.pack()) != null
        ? this
        : withCopies(Stream.concat(copies.stream(), Stream.of(copy)));
  }

  IndexRecord without(String pack) {
    return withCopies(copies.stream().filter(copy -> !copy.pack().equals(pack)));
  }

  IndexRecord withDamage(String pack, boolean damaged) {
    return withCopies(
        copies.stream().map(copy -> copy.pack().equals(pack) ? copy.withDamage(damaged) : copy));
  }

  private IndexRecord withCopies(Stream<ArchivedPin> changed) {
    return new IndexRecord(changed.toList(), unpinned, owners);
  }

  IndexRecord withPeriod(@Nullable Unpinned period) {
    return new IndexRecord(copies, period, owners);
  }

  IndexRecord withOwners(@Nullable ContentOwners added) {
    return added == null
        ? this
        : new IndexRecord(copies, unpinned, owners == null ? added : owners.with(added));
  }

  static IndexRecord decode(byte @Nullable [] stored) {
    ObjectNode json = RecordJson.readOrEmpty(stored);
    List<ArchivedPin> copies = new ArrayList<>();
    for (JsonNode copy : json.path("copies")) {
      copies.add(
          new ArchivedPin(
              copy.path("pack").asText(),
              PinMode.of(copy.path("mode").asText()),
              copy.path("bytes").asLong(),
              copy.path("segments").asInt(),
              Instant.ofEpochMilli(copy.path("stored").asLong()),
              copy.path("damaged").asBoolean()));
    }
    return new IndexRecord(
        copies,
        json.has("unpinned")
            ? new Unpinned(json.path("unpinned").asLong(), json.path("event").asLong())
            : null,
        json.has("owners") ? ContentOwners.parse(json.path("owners").asText()) : null);
  }

  /// Returns null for a record without copies, which deletes it.
  byte @Nullable [] encode() {
    if (copies.isEmpty()) {
      return null;
    }
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode list = json.putArray("copies");
    for (ArchivedPin copy : copies) {
      list.addObject()
          .put("pack", copy.pack())
          .put("mode", copy.mode().word())
          .put("bytes", copy.bytes())
          .put("segments", copy.segments())
          .put("stored", copy.stored().toEpochMilli())
          .put("damaged", copy.damaged());
    }
    if (unpinned != null) {
      json.put("unpinned", unpinned.since()).put("event", unpinned.event());
    }
    if (owners != null) {
      json.put("owners", owners.text());
    }
    return RecordJson.write(json);
  }
}
