package dev.pinfold.content.kubo;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.AddressPolicy;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Whether a daemon is connected to the public IPFS network.
public enum PublicNetwork {
  /// The daemon is offline, has no DHT, or is configured for a private network.
  NOT_WANTED,
  CONNECTED,
  /// The daemon is configured for the public network, and has no peer there.
  ISOLATED;

  private static final String MAINNET = "https://conf.ipfs-mainnet.org/autoconf.json";
  private static final Pattern IP = Pattern.compile("/ip[46]/([^/]+)/.*");

  /// Examines a daemon's settings and connections.
  ///
  /// @param own the ids of the cluster's daemons, which do not count as public peers
  public static PublicNetwork of(KuboClient daemon, Set<String> own) {
    if (!isWanted(daemon)) {
      return NOT_WANTED;
    }
    try {
      return daemon.swarmConnections().stream()
              .anyMatch(peer -> !own.contains(peer.id()) && isPublic(peer.address()))
          ? CONNECTED
          : ISOLATED;
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)
          && DaemonProblem.text(e).contains("online mode")) {
        return NOT_WANTED;
      }
      throw e;
    }
  }

  private static boolean isWanted(KuboClient daemon) {
    KuboSettings settings = daemon.settings();
    List<String> bootstrap = settings.list("Bootstrap");
    if (bootstrap.isEmpty() || !settings.get("Routing.Type", "auto").matches("(auto|dht).*")) {
      return false;
    }
    if (bootstrap.contains("auto") && settings.get("AutoConf.URL", MAINNET).equals(MAINNET)) {
      return true;
    }
    // The RPC API does not show a swarm key, but a daemon that has one cannot use QUIC.
    return bootstrap.stream().anyMatch(PublicNetwork::isPublic)
        && daemon.id().addresses().stream().anyMatch(address -> address.contains("/quic"));
  }

  /// A host name counts as public.
  private static boolean isPublic(String multiaddr) {
    Matcher ip = IP.matcher(multiaddr);
    return !ip.matches() || AddressPolicy.PUBLIC.allowsLiteral(ip.group(1));
  }
}
