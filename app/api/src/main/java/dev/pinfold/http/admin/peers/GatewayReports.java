package dev.pinfold.http.admin.peers;

import dev.pinfold.base.access.TrustedProxies;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.pins.hosts.PeerGateways;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the `gateway` field of a heartbeat, and adds the origin of the connection.
final class GatewayReports {
  private GatewayReports() {}

  /// Returns null if the agent has not read its daemon's settings yet.
  static PeerGateways.@Nullable Report read(Exchange exchange, Members heartbeat) {
    JsonValue gateway = heartbeat.object().optional("gateway");
    if (gateway == null) {
      return PeerGateways.Report.NONE;
    }
    JsonValue listen = gateway.asObject().optional("listen");
    if (listen == null) {
      return null;
    }
    List<String> addresses =
        listen.asTexts().stream()
            .filter(address -> address.length() <= PeerGateways.ADDRESS_CHARS_MAX)
            .filter(address -> address.chars().allMatch(c -> c >= ' ' && c <= '~'))
            .limit(PeerGateways.ADDRESSES_MAX)
            .toList();
    Members settings = Members.of(gateway.asObject());
    return addresses.isEmpty()
        ? PeerGateways.Report.NONE
        : new PeerGateways.Report(
            addresses,
            source(exchange),
            settings.bool("no_fetch", false),
            settings.bool("probe_names_peer", false));
  }

  /// A request that a follower has relayed keeps the agent's address and headers. The values of
  /// proxy
  /// headers are never used, because an agent could forge them.
  private static String source(Exchange exchange) {
    if (exchange.headers().stream()
        .anyMatch(header -> TrustedProxies.isProxyHeader(header.name()))) {
      return "";
    }
    String remote = exchange.remoteAddress();
    return remote.substring(0, Math.max(0, remote.lastIndexOf(':')));
  }
}
