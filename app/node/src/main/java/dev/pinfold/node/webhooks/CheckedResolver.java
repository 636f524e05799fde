package dev.pinfold.node.webhooks;

import dev.pinfold.base.access.AddressPolicy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.SocketAddressResolver;

/// Removes forbidden addresses from the results of a resolver. The HTTP client connects only to the
/// addresses that remain, so a DNS record that changes after a check cannot bypass the policy.
record CheckedResolver(SocketAddressResolver resolver, AddressPolicy policy)
    implements SocketAddressResolver {

  /// A host has no address that the policy allows.
  static final class NotAllowedException extends IOException {
    NotAllowedException() {
      super("the host has no public address; the operator can set webhooks.allowed-networks");
    }
  }

  @Override
  public void resolve(
      String host,
      int port,
      Map<String, Object> context,
      Promise<List<InetSocketAddress>> promise) {
    resolver.resolve(
        host,
        port,
        context,
        Promise.from(
            addresses -> {
              List<InetSocketAddress> allowed =
                  addresses.stream()
                      .filter(each -> !each.isUnresolved() && policy.allows(each.getAddress()))
                      .toList();
              if (allowed.isEmpty()) {
                promise.failed(new NotAllowedException());
              } else {
                promise.succeeded(allowed);
              }
            },
            promise::failed));
  }
}
