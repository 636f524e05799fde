package dev.pinfold.agent.protocol;

import dev.pinfold.base.access.AddressPolicy;
import java.util.List;

/// The origins of a work item that have a host name, and may be dialled only at allowed addresses.
///
/// @param addresses multiaddresses that begin with `/dns`, `/dns4` or `/dns6`
public record NamedOrigins(List<String> addresses, AddressPolicy policy) {

  public static final NamedOrigins NONE = new NamedOrigins(List.of(), AddressPolicy.PUBLIC);

  public NamedOrigins {
    addresses = List.copyOf(addresses);
  }
}
