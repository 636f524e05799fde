package dev.pinfold.gateway.routing;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.model.Multihash;
import dev.pinfold.pins.service.Peer;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A provider record in the `peer` schema.
record Provider(String id, List<String> addresses, String protocol) {

  /// Returns the record of a peer's daemon, or null if its ID is invalid. Clients reject a whole
  /// response that has a malformed record, so one host could otherwise hide the other holders.
  static @Nullable Provider of(Peer peer) {
    String suffix = "/p2p/" + peer.ipfsId();
    if (peer.ipfsId().contains("/") || !isValid(suffix)) {
      return null;
    }
    List<String> addresses =
        peer.ipfsAddresses().stream()
            .map(address ->
                address.endsWith(suffix)
                    ? address.substring(0, address.length() - suffix.length())
                    : address)
            .filter(Provider::isValid)
            .toList();
    return new Provider(peer.ipfsId(), addresses, "transport-bitswap");
  }

  /// Returns the record of an HTTP gateway. It has no key, so its ID is the hash of its address.
  static Provider of(URI gateway) {
    String host = gateway.getHost();
    boolean tls = gateway.getScheme().equals("https");
    int port = gateway.getPort() >= 0 ? gateway.getPort() : tls ? 443 : 80;
    String network =
        host.startsWith("[")
            ? "/ip6/" + host.substring(1, host.length() - 1)
            : (isValid("/ip4/" + host) ? "/ip4/" : "/dns/") + host;
    String address = network + "/tcp/" + port + (tls ? "/https" : "/http");
    return new Provider(
        Multihash.of(Multihash.SHA2_256, Sha256.of(address)).toBase58(),
        List.of(address),
        "transport-ipfs-gateway-http");
  }

  private static boolean isValid(String multiaddr) {
    try {
      Multiaddr _ = Multiaddr.parse(multiaddr);
      return true;
    } catch (ProblemException _) {
      return false;
    }
  }

  ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("Schema", "peer").put("ID", id);
    addresses.forEach(json.putArray("Addrs")::add);
    json.putArray("Protocols").add(protocol);
    return json;
  }
}
