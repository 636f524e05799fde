package dev.pinfold.systems;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The configuration and commands of a real IPFS Cluster peer.
///
/// IPFS Cluster searches the local network for a router, and no option prevents that. A peer can
/// therefore be created only where the loopback interface is the only network.
public final class IpfsClusterPeer {
  public static final String SERVICE = "ipfs-cluster-service";
  public static final String CTL = "ipfs-cluster-ctl";
  private static final JsonMapper JSON = new JsonMapper();

  /// The IPv4 address and the ports that a peer listens on.
  public record Listeners(String host, int api, int proxy, int swarm, int pinning) {
    public String multiaddress(int port) {
      return "/ip4/" + host + "/tcp/" + port;
    }
  }

  private final Path home;
  private final Listeners listeners;
  private final String id;

  /// Returns a program of IPFS Cluster that is not on the PATH.
  public static Optional<String> missingProgram() {
    return Stream.of(SERVICE, CTL).filter(name -> Installed.onPath(name).isEmpty()).findFirst();
  }

  /// Returns whether the loopback interface is the only one that is up.
  public static boolean isNetworkIsolated() throws IOException {
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      if (!each.isLoopback() && each.isUp()) {
        return false;
      }
    }
    return true;
  }

  /// Configures a peer without starting it.
  ///
  /// @param home the home directory of the peer's user
  /// @param others the peers that it connects to
  public IpfsClusterPeer(Path home, Listeners listeners, Kubo daemon, List<IpfsClusterPeer> others)
      throws IOException {
    if (!isNetworkIsolated()) {
      throw new IllegalStateException("IPFS Cluster needs a loopback-only network namespace");
    }
    this.home = Files.createDirectories(home).toAbsolutePath();
    this.listeners = listeners;
    ProcessBuilder init = command("init");
    init.environment().put("CLUSTER_SECRET", "ab".repeat(32));
    Installed.run(init);
    this.id = JSON.readTree(data().resolve("identity.json").toFile()).path("id").asText();
    configure(config -> connect(config, daemon, others));
  }

  private void connect(ObjectNode config, Kubo daemon, List<IpfsClusterPeer> others) {
    ObjectNode cluster = config.withObject("/cluster");
    cluster.put("mdns_interval", "0s").put("listen_multiaddress", swarmAddress());
    ArrayNode addresses = cluster.putArray("peer_addresses");
    others.forEach(other -> addresses.add(other.swarmAddress() + "/p2p/" + other.id));
    String kubo = "/ip4/127.0.0.1/tcp/" + daemon.api().getPort();
    config
        .withObject("/api/restapi")
        .put("http_listen_multiaddress", listeners.multiaddress(listeners.api()));
    config
        .withObject("/api/pinsvcapi")
        .put("http_listen_multiaddress", listeners.multiaddress(listeners.pinning()));
    config
        .withObject("/api/ipfsproxy")
        .put("listen_multiaddress", listeners.multiaddress(listeners.proxy()))
        .put("node_multiaddress", kubo);
    config.withObject("/ipfs_connector/ipfshttp").put("node_multiaddress", kubo);
  }

  private String swarmAddress() {
    return listeners.multiaddress(listeners.swarm());
  }

  /// Edits the peer's `service.json`.
  public void configure(Consumer<ObjectNode> edit) throws IOException {
    File file = data().resolve("service.json").toFile();
    ObjectNode config = (ObjectNode) JSON.readTree(file);
    edit.accept(config);
    JSON.writeValue(file, config);
  }

  /// Returns an `ipfs-cluster-service` command for this peer, with errors in its standard output.
  public ProcessBuilder command(String... arguments) {
    ProcessBuilder service = new ProcessBuilder(Installed.words(SERVICE, List.of(arguments)));
    service.environment().keySet().removeIf(key -> key.matches("(IPFS_)?CLUSTER_.*"));
    service.environment().put("HOME", home.toString());
    return service.redirectErrorStream(true);
  }

  /// Returns the directory with the peer's configuration and state.
  public Path data() {
    return home.resolve(".ipfs-cluster");
  }

  public Listeners listeners() {
    return listeners;
  }

  public String id() {
    return id;
  }
}
