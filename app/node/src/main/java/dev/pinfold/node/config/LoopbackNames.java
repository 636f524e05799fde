package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// Finds the listeners that other machines cannot reach, because their host name resolves to a
/// loopback address.
public final class LoopbackNames {

  public static final String ADVICE =
      "map the name to this machine's network address in /etc/hosts";

  private LoopbackNames() {}

  /// Returns a message for each such name.
  public static List<String> of(NodeConfig config) {
    return Stream.of(
            config.listeners().stream().filter(Endpoint::enabled).map(Endpoint::listen),
            Stream.ofNullable(config.clusterListen()),
            config.network().addresses().values().stream())
        .flatMap(Function.identity())
        .map(ListenAddress::bound)
        .filter(address -> address.unexpectedLoopback() != null)
        .map(address ->
            "%s resolves to the loopback address %s, so other machines cannot connect"
                .formatted(address.host(), address.unexpectedLoopback()))
        .distinct()
        .toList();
  }
}
