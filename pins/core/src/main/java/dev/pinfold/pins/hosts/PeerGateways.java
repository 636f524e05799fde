package dev.pinfold.pins.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Stores the gateway address that each peer's agent reports, and the operator's setting for it.
/// A report is only a claim: each server decides whether it may connect to the address.
///
/// Thread-safe.
public final class PeerGateways {
  public static final int ADDRESSES_MAX = 8;
  public static final int ADDRESS_CHARS_MAX = 300;

  /// The gateway of a daemon, as of its agent's last heartbeat.
  ///
  /// @param listen the multiaddresses in the daemon's `Addresses.Gateway`
  /// @param source the IP address from which the agent connected; empty if it used a proxy
  /// @param noFetch the daemon's `Gateway.NoFetch`
  public record Report(List<String> listen, String source, boolean noFetch) {
    public static final Report NONE = new Report(List.of(), "", false);
  }

  /// A peer's report and setting.
  ///
  /// @param approved the URL that the operator has set, which overrides the report; may be empty
  /// @param disabled whether the operator has excluded the peer from serving
  public record Entry(Report report, String approved, boolean disabled) {
    public static final Entry NONE = new Entry(Report.NONE, "", false);
  }

  private final Registry registry;

  public PeerGateways(Registry registry) {
    this.registry = registry;
  }

  public Entry of(String peer) {
    return decode(RecordKind.PEER_GATEWAYS.get(registry, peer));
  }

  /// Returns the entries by peer id. A peer without a report or a setting has none.
  public Map<String, Entry> all() {
    Map<String, Entry> all = new HashMap<>();
    RecordKind.PEER_GATEWAYS.forEach(registry, (peer, json) -> all.put(peer, decode(json)));
    return all;
  }

  /// Stores a report if it differs from the last one.
  public void report(String peer, Report report) {
    if (!of(peer).report().equals(report)) {
      update(peer, old -> new Entry(report, old.approved(), old.disabled()));
    }
  }

  /// Replaces the operator's setting. With an empty URL, an enabled peer follows the report.
  public void set(String peer, String approved, boolean disabled) {
    update(peer, old -> new Entry(old.report(), approved, disabled));
  }

  private void update(String peer, UnaryOperator<Entry> change) {
    RecordKind.PEER_GATEWAYS.update(registry, peer, old -> encode(change.apply(decode(old))));
  }

  private static byte @Nullable [] encode(Entry entry) {
    if (entry.equals(Entry.NONE)) {
      return null;
    }
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    entry.report().listen().forEach(json.putArray("listen")::add);
    json.put("source", entry.report().source())
        .put("no_fetch", entry.report().noFetch())
        .put("approved", entry.approved())
        .put("disabled", entry.disabled());
    return RecordJson.write(json);
  }

  private static Entry decode(byte @Nullable [] record) {
    if (record == null) {
      return Entry.NONE;
    }
    ObjectNode json = RecordJson.read(record);

    return new Entry(
        new Report(
            json.path("listen").valueStream().map(JsonNode::asText).toList(),
            json.path("source").asText(),
            json.path("no_fetch").asBoolean()),
        json.path("approved").asText(),
        json.path("disabled").asBoolean());
  }
}
