package dev.pinfold.pins.hosts;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  /// @param probeNamesPeer whether the agent's probe block contains the peer's id. It is false for
  /// an
  ///     agent of release 1.0.0, and null in a report that a server of that release has stored
  public record Report(
      List<String> listen, String source, boolean noFetch, @Nullable Boolean probeNamesPeer) {
    public static final Report NONE = new Report(List.of(), "", false, null);

    /// Returns whether this repeats a report of release 1.0.0, which then keeps its approval.
    private boolean repeats(Report stored) {
      return Boolean.FALSE.equals(probeNamesPeer)
          && stored.equals(new Report(listen, source, stored.noFetch, null));
    }
  }

  /// A peer's report and setting.
  ///
  /// @param approved the URL that the operator has set, which overrides the report; may be empty
  /// @param disabled whether the operator has excluded the peer from serving
  public record Entry(@JsonUnwrapped Report report, String approved, boolean disabled) {
    public static final Entry NONE = new Entry(Report.NONE, "", false);
  }

  private static final RecordTable<Entry> ENTRIES =
      RecordTable.of(RecordKind.PEER_GATEWAYS, Entry.class);

  private final Registry registry;

  public PeerGateways(Registry registry) {
    this.registry = registry;
  }

  public Entry of(String peer) {
    return ENTRIES.getOrDefault(registry, peer);
  }

  /// Returns the entries by peer id. A peer without a report or a setting has none.
  public Map<String, Entry> all() {
    Map<String, Entry> all = new HashMap<>();
    ENTRIES.forEach(registry, all::put);
    return all;
  }

  /// Stores a report if it differs from the last one.
  public void report(String peer, Report report) {
    Report stored = of(peer).report();
    Report next =
        report.repeats(stored)
            ? new Report(report.listen(), report.source(), report.noFetch(), null)
            : report;
    if (!stored.equals(next)) {
      ENTRIES.edit(registry, peer, old -> new Entry(next, old.approved(), old.disabled()));
    }
  }

  /// Replaces the operator's setting. With an empty URL, an enabled peer follows the report.
  public void set(String peer, String approved, boolean disabled) {
    ENTRIES.edit(registry, peer, old -> new Entry(old.report(), approved, disabled));
  }
}
