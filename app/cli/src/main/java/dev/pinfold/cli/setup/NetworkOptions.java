package dev.pinfold.cli.setup;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.value.ListenAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/// Mixin with the members' addresses on further networks.
public final class NetworkOptions {

  @Option(
      names = "--cluster-network",
      paramLabel = "NAME=HOST:PORT",
      split = ",",
      description = "The members' addresses for requests between them, apart from Raft.")
  List<String> cluster = new ArrayList<>();

  @Option(
      names = "--management-network",
      paramLabel = "NAME=HOST:PORT",
      split = ",",
      description = "The members' addresses on the network of the admin API and the metrics.")
  List<String> management = new ArrayList<>();

  /// Returns the further addresses of each member, by its name. A member may have none.
  public Map<String, Map<Role, ListenAddress>> addresses(
      List<MemberAddress> members, CommonOptions common) {
    Map<String, Map<Role, ListenAddress>> all = new HashMap<>();
    members.forEach(member -> all.put(member.name(), new EnumMap<>(Role.class)));
    for (Role role : List.of(Role.CLUSTER, Role.MANAGEMENT)) {
      String option = "--" + role.word() + "-network";
      for (String text : role == Role.CLUSTER ? cluster : management) {
        MemberAddress given = MemberAddress.of(text);
        Map<Role, ListenAddress> own = all.get(given.name());
        if (own == null) {
          throw common.usage(option + " names " + given.name() + ", which is not a member");
        }
        if (own.put(role, given.address()) != null) {
          throw common.usage(option + " names " + given.name() + " twice");
        }
      }
    }
    return all;
  }
}
