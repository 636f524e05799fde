package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.replication.link.MutualTls;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The configuration of one member of a replicated store.
///
/// @param tls null disables TLS
/// @param plaintext whether unencrypted connections between machines are allowed
public record ReplicatedConfig(
    MemberAddress self,
    List<MemberAddress> members,
    ListenAddress listen,
    @Nullable MutualTls tls,
    boolean plaintext,
    MemberOptions.Tuning tuning) {

  /// Reads the `replicated.*` keys. Returns null if the store is not replicated or the keys are
  /// invalid.
  static @Nullable ReplicatedConfig read(ConfigReader reader, StoreKind store) {
    List<MemberAddress> members = reader.get(ReplicatedSettings.MEMBERS);
    reader.get(ReplicatedSettings.NAME);
    ListenAddress listen = reader.get(ReplicatedSettings.LISTEN);
    Path tls = reader.get(ReplicatedSettings.TLS);
    boolean plaintext = reader.get(ReplicatedSettings.PLAINTEXT);
    MemberOptions.Tuning tuning =
        new MemberOptions.Tuning(
            reader.get(ReplicatedSettings.ELECTION),
            reader.get(ReplicatedSettings.LOG_MAX),
            reader.get(ReplicatedSettings.LOG_KEPT),
            reader.get(ReplicatedSettings.CHECKPOINT_RATE),
            reader.get(ReplicatedSettings.COMPARE_EVERY),
            reader.get(ReplicatedSettings.UNDER_WAY).intValue());
    if (store != StoreKind.REPLICATED) {
      if (reader.sound(Settings.STORE)
          && reader.given().keySet().stream()
              .anyMatch(path -> path.startsWith(ReplicatedSettings.SECTION))) {
        reader.wrong(
            Settings.STORE,
            "replicated.* keys are set, but the store is not replicated",
            "replicated, or no replicated.* keys");
      }
      return null;
    }
    MemberAddress self =
        reader.sound(ReplicatedSettings.MEMBERS, ReplicatedSettings.NAME)
            ? self(members, reader)
            : null;
    return self == null
        ? null
        : new ReplicatedConfig(
            self,
            members,
            listen == null ? self.address() : listen,
            tls == null ? null : new MutualTls(tls),
            plaintext,
            tuning);
  }

  private static @Nullable MemberAddress self(List<MemberAddress> members, ConfigReader reader) {
    if (members.isEmpty() || members.size() > MemberOptions.MEMBERS_MAX) {
      reader.wrong(
          ReplicatedSettings.MEMBERS,
          "lists " + members.size() + " members",
          "1 to " + MemberOptions.MEMBERS_MAX + " of " + MemberAddress.ALLOWED + " (--cluster)");
      return null;
    }
    return MemberAddress.self(
        members, reader, ReplicatedSettings.MEMBERS, ReplicatedSettings.NAME, " (--member)");
  }

  /// Checks the `replicated.*` keys against the rest of the configuration.
  static void check(NodeConfig config, ConfigReader reader) {
    ReplicatedConfig own = config.replicated();
    if (own == null) {
      return;
    }
    if (reader.sound(ReplicatedSettings.TLS)
        && !(own.protects(own.listen)
            && own.members.stream().map(MemberAddress::address).allMatch(own::protects))) {
      reader.wrong(
          ReplicatedSettings.TLS,
          "without TLS, anyone who can reach a member could read and change all data",
          "a directory created by \"pinfold cluster certify\" (--member-tls), or"
              + " replicated.plaintext: true");
    }
    config.checkClusterPort(reader, own.listen, ReplicatedSettings.MEMBERS, own.self.toString());
  }

  public String name() {
    return self.name();
  }

  /// Returns whether the TLS settings permit a member at this address.
  public boolean protects(ListenAddress address) {
    return tls != null || plaintext || address.isLoopback();
  }

  /// Returns the addresses of the configured members, by name.
  public SortedMap<String, String> addresses() {
    SortedMap<String, String> addresses = new TreeMap<>();
    members.forEach(member -> addresses.put(member.name(), member.address().toString()));
    return addresses;
  }

  /// Returns the options for starting the member.
  ///
  /// @param addresses the members with which it bootstraps or joins a cluster
  public MemberOptions options(NodeConfig node, SortedMap<String, String> addresses) {
    return new MemberOptions(
        name(),
        addresses,
        listen.bound().socketAddress(),
        tls,
        node.databaseDirectory(),
        node.memberDirectory(),
        node.database(),
        node.backup() == null ? 0 : node.backup().journalBytes(),
        tuning);
  }
}
