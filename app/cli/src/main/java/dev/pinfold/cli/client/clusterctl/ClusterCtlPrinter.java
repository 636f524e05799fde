package dev.pinfold.cli.client.clusterctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.Output;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Prints responses in the text format of ipfs-cluster-ctl, for scripts that parse it.
final class ClusterCtlPrinter {

  private final Output output;

  ClusterCtlPrinter(Output output) {
    this.output = output;
  }

  /// Prints the status of a pin on each peer.
  void info(JsonNode info) {
    String name = info.path("name").asText();
    output.line(info.path("cid").asText() + (name.isEmpty() ? "" : " | " + name) + ":");
    Map<String, JsonNode> peers = new TreeMap<>();
    info.path("peer_map").properties().forEach(peer -> peers.put(peer.getKey(), peer.getValue()));
    peers.forEach(
        (id, state) -> {
          String peerName = state.path("peername").asText();
          String error = state.path("error").asText();
          output.line(
              String.format(
                  "    > %-20s : %s%s | %s | Attempts: %d | Priority: %b",
                  peerName.isEmpty() ? id : peerName,
                  state.path("status").asText().toUpperCase(Locale.ROOT),
                  error.isEmpty() ? "" : ": " + error,
                  state.path("timestamp").asText(),
                  state.path("attempt_count").asInt(),
                  state.path("priority_pin").asBoolean()));
        });
  }

  /// Prints a peer.
  void id(JsonNode peer) {
    String id = peer.path("id").asText();
    String error = peer.path("error").asText();
    if (!error.isEmpty()) {
      output.line(id + " | ERROR: " + error);
      return;
    }
    int others = peer.path("cluster_peers").size() - 1;
    output.line(id + " | " + peer.path("peername").asText() + " | Sees " + others + " other peers");
    output.line("  > Addresses:");
    addresses(peer);
    JsonNode ipfs = peer.path("ipfs");
    String failure = ipfs.path("error").asText();
    if (failure.isEmpty()) {
      output.line("  > IPFS: " + ipfs.path("id").asText());
      addresses(ipfs);
    } else {
      output.line("  > IPFS ERROR: " + failure);
    }
  }

  private void addresses(JsonNode peer) {
    peer.path("addresses").forEach(address -> output.line("    - " + address.asText()));
  }
}
