package dev.pinfold.node.doctor;

import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.ListenAddress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the listeners that other machines cannot reach, because their host name resolves to a
/// loopback address.
public final class LoopbackNames {

  public static final String ADVICE =
      "map the name to this machine's network address in /etc/hosts";

  private static final Logger LOG = LoggerFactory.getLogger(LoopbackNames.class);

  private LoopbackNames() {}

  /// Logs each name that resolves to a loopback address, and what the server does about it.
  public static void log(NodeConfig config) {
    addresses(config)
        .filter(address -> !address.bound().equals(address))
        .map(ListenAddress::host)
        .distinct()
        .forEach(host ->
            LOG.info(
                "{} is this machine's name for the loopback address; listening on all interfaces",
                host));
    of(config).forEach(message -> LOG.warn("{}: {}", message, ADVICE));
  }

  private static Stream<ListenAddress> addresses(NodeConfig config) {
    return Stream.of(
            config.listeners().stream().filter(Endpoint::enabled).map(Endpoint::listen),
            Stream.ofNullable(config.clusterListen()),
            config.network().addresses().values().stream())
        .flatMap(Function.identity());
  }

  /// Returns a message for each name that other machines cannot reach.
  public static List<String> of(NodeConfig config) {
    return addresses(config)
        .map(ListenAddress::bound)
        .filter(address -> address.unexpectedLoopback() != null)
        .map(address ->
            "%s resolves to the loopback address %s, so other machines cannot connect"
                .formatted(address.host(), address.unexpectedLoopback()))
        .distinct()
        .toList();
  }
}
