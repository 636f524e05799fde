package dev.pinfold.cli.server;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.log.Logs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Delays the start of a server until its own host names resolve to this machine. The DNS record of
/// a new container can be missing for a while, or still have the address of its predecessor.
final class DnsWait {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private DnsWait() {}

  /// Returns the configuration once the server can listen, or null after a shutdown request.
  ///
  /// @throws ProblemException if the configuration is invalid for another reason
  static @Nullable NodeConfig await(Supplier<NodeConfig> read, Interruption interruption)
      throws InterruptedException {
    Seldom logThrottle = new Seldom();
    do {
      String reason;
      try {
        NodeConfig config = read.get();
        reason = obstacle(config);
        if (reason == null) {
          return config;
        }
        Logs.apply(config.log());
      } catch (ProblemException e) {
        List<ConfigMistake> mistakes = NodeConfig.mistakes(e.problem());
        if (mistakes.size() != 1
            || !mistakes.getFirst().wrong().startsWith(MemberAddress.UNRESOLVED)) {
          throw e;
        }
        reason = mistakes.getFirst().wrong();
      }
      String message = "waiting for DNS: " + reason;
      logThrottle.say(message, _ -> LoggerFactory.getLogger(DnsWait.class).warn("{}", message));
    } while (!interruption.await(INTERVAL));
    return null;
  }

  private static @Nullable String obstacle(NodeConfig config) {
    Map<String, ListenAddress> addresses = new LinkedHashMap<>();
    if (config.replicated() != null) {
      addresses.put("replicated.listen", config.replicated().listen());
    } else if (config.shards() != null) {
      addresses.put("shards.listen-host", new ListenAddress(config.shards().listenHost(), 0));
    }
    config.listeners().forEach(each -> addresses.put(each.api() + ".listen", each.listen()));
    for (Map.Entry<String, ListenAddress> listen : addresses.entrySet()) {
      String reason = listen.getValue().hasHostName() ? obstacle(listen.getValue().host()) : null;
      if (reason != null) {
        return reason + "; to listen on another address, set " + listen.getKey();
      }
    }
    return null;
  }

  private static @Nullable String obstacle(String host) {
    InetSocketAddress address = new InetSocketAddress(host, 0);
    if (address.isUnresolved()) {
      return "the host name " + host + " does not resolve";
    }
    try (Socket socket = new Socket()) {
      socket.bind(address);
      return null;
    } catch (IOException e) {
      return "the host name %s resolves to %s, on which this machine cannot listen (%s)"
          .formatted(host, address.getAddress().getHostAddress(), e.getMessage());
    }
  }
}
