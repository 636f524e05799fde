package dev.pinfold.shards.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Problem;
import dev.pinfold.documents.transaction.Check;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Transfer;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.plan.Plan;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/// Checks that every message of format 1 is still read and written with the same type tags, field
/// names and enum values. Rolling upgrades and stored prepared transactions depend on this.
///
/// Release e2df7b64 wrote the fixture, one message per line; never regenerate it.
class WireFormatTest {
  private static final Map<String, Class<?>> TYPES =
      Map.ofEntries(
          Map.entry("Request", Request.class),
          Map.entry("Scan", Request.Scan.class),
          Map.entry("Operation", Operation.class),
          Map.entry("Event", Event.class),
          Map.entry("Probed", Reply.Probed.class),
          Map.entry("Amended", Reply.Amended.class),
          Map.entry("Tidings", Reply.HeartbeatAck.class),
          Map.entry("Done", Reply.Done.class),
          Map.entry("Synced", Reply.Synced.class),
          Map.entry("Prepared", Reply.Prepared.class),
          Map.entry("Batch", Reply.Batch.class),
          Map.entry("Counted", Reply.Counted.class),
          Map.entry("Seen", Reply.Seen.class),
          Map.entry("Delivery", Reply.Delivery.class),
          Map.entry("Overview", Overview.class),
          Map.entry("Plan", Plan.class),
          Map.entry("Report", Check.Report.class),
          Map.entry("Problem", Problem.class),
          Map.entry("Roles", Copy.Role[].class),
          Map.entry("Stages", Shard.Stage[].class),
          Map.entry("Steps", Transfer.Step[].class),
          Map.entry("Reasons", Plan.Reason[].class));

  @ParameterizedTest
  @CsvFileSource(resources = "format-1.txt", delimiter = ' ', quoteCharacter = '\'')
  void survivesARoundTrip(String type, String json) {
    byte[] released = json.getBytes(UTF_8);
    byte[] written = Json.encode(Json.decode(released, TYPES.get(type)));
    assertEquals(Json.decode(released, JsonNode.class), Json.decode(written, JsonNode.class));
  }
}
