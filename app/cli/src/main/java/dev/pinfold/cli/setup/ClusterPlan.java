package dev.pinfold.cli.setup;

import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.value.ListenAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings of the members of a new cluster.
///
/// @param networks the members' addresses on other networks, by member name
/// @param names further host names and addresses at which clients reach any member
/// @param gateway whether the members run the gateway
/// @param settings the operator's settings, which apply to all members
record ClusterPlan(
    List<MemberAddress> members,
    Map<String, Map<Role, ListenAddress>> networks,
    List<String> names,
    boolean gateway,
    Map<String, String> settings) {

  /// The distance between the ports of two members on one host.
  private static final int PORT_STEP = 100;

  private static final String GATEWAY = "gateway";

  private static final List<Map.Entry<String, Integer>> PORTS =
      List.of(
          Map.entry("cluster", 9094),
          Map.entry("ipfs-proxy", 9095),
          Map.entry("admin", 9096),
          Map.entry("pinning", 9097),
          Map.entry("mongodb", 27017),
          Map.entry(GATEWAY, 8443));

  /// Returns the names in the certificate of a member's listeners.
  List<String> names(MemberAddress member) {
    return Stream.concat(Stream.of(member.address().host(), adminHost(member)), names.stream())
        .distinct()
        .toList();
  }

  /// Returns a member's addresses on other networks.
  Map<Role, ListenAddress> networks(MemberAddress member) {
    return networks.getOrDefault(member.name(), Map.of());
  }

  private String adminHost(MemberAddress member) {
    return networks(member).getOrDefault(Role.MANAGEMENT, member.address()).host();
  }

  /// Returns the listeners that get TLS. They include disabled ones, so that enabling one needs
  /// only one key.
  List<String> encrypted() {
    return PORTS.stream()
        .map(Map.Entry::getKey)
        .filter(listener -> !"true".equals(settings.get(listener + ".plaintext")))
        .toList();
  }

  /// Returns a member's configuration keys.
  Map<String, String> keys(MemberAddress member) {
    Map<String, String> keys = new LinkedHashMap<>();
    keys.put("store", "replicated");
    keys.put(
        "replicated.members",
        members.stream().map(MemberAddress::toString).collect(Collectors.joining(",")));
    keys.put("replicated.name", member.name());
    keys.put("replicated.tls", ".");
    networks(member)
        .forEach(
            (role, address) -> keys.put("network." + role.word() + ".address", address.toString()));
    String host = member.address().host();
    int offset =
        PORT_STEP
            * members.stream()
                .filter(other -> other.address().host().equals(host))
                .toList()
                .indexOf(member);
    for (Map.Entry<String, Integer> port : PORTS) {
      String listener = port.getKey();
      if (gateway || !listener.equals(GATEWAY)) {
        String bound = listener.equals("admin") ? adminHost(member) : host;
        keys.put(
            listener + ".listen", new ListenAddress(bound, port.getValue() + offset).toString());
      }
    }
    keys.putAll(InitCommand.selfHealing());
    keys.putAll(settings);
    return keys;
  }
}
