package dev.pinfold.pinbackup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.backup.Moment;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The record `server/restore-documents`. It names the restore point of the sharded documents that
/// belong to a restored pin store, until the new shards have them.
///
/// @param branch the timeline, which is the id of the lost cluster
/// @param request the value of `--at` as the operator typed it, or empty
/// @param created when the pins were restored
public record PendingDocuments(Instant time, String branch, String request, Instant created) {
  private static final String ID = "restore-documents";

  public static @Nullable PendingDocuments read(Registry registry) {
    byte[] stored = RecordKind.SERVER.get(registry, ID);
    if (stored == null) {
      return null;
    }
    JsonNode json = RecordJson.read(stored);
    return new PendingDocuments(
        Instant.parse(json.path("time").asText()),
        json.path("branch").asText(),
        json.path("request").asText(),
        Instant.parse(json.path("created").asText()));
  }

  public void write(Registry registry) {
    RecordKind.SERVER.put(
        registry,
        ID,
        RecordJson.write(
            JsonNodeFactory.instance
                .objectNode()
                .put("time", time.toString())
                .put("branch", branch)
                .put("request", request)
                .put("created", created.toString())));
  }

  public static void remove(Registry registry) {
    RecordKind.SERVER.remove(registry, ID);
  }

  public Moment moment() {
    return Moment.at(time).in(branch);
  }
}
