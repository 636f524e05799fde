package dev.pinfold.node.config;

import dev.pinfold.replication.MemberOptions;
import dev.pinfold.replication.link.MutualTls;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A member of a replicated store.
///
/// @param tls null for none
/// @param plaintext whether none may be used between machines
public record ReplicatedConfig(
    MemberAddress self,
    List<MemberAddress> members,
    ListenAddress listen,
    @Nullable MutualTls tls,
    boolean plaintext,
    MemberOptions.Tuning tuning) {

  /// Reads it; null if the store is another one, or it has mistakes.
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
            "keys of a cluster are set, but this store would not be replicated",
            "replicated, or no keys below replicated");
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
          "there are " + members.size(),
          "1 to " + MemberOptions.MEMBERS_MAX + " of " + MemberAddress.ALLOWED + " (--cluster)");
      return null;
    }
    return MemberAddress.self(
        members, reader, ReplicatedSettings.MEMBERS, ReplicatedSettings.NAME, " (--member)");
  }

  /// Checks it against the rest of a configuration.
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
          "anyone who reaches a member could read and change everything",
          "a directory that \"pinfold cluster certify\" has made (--member-tls), or replicated.plaintext: true");
    }
    for (Endpoint endpoint : config.endpoints()) {
      if (endpoint.listen().overlaps(own.listen)) {
        reader.wrong(
            ReplicatedSettings.MEMBERS,
            endpoint.api() + ".listen takes the port of " + own.self,
            "an address of its own");
      }
    }
    if (config.volumes().file() != null) {
      reader.wrong(
          Settings.VOLUMES_FILE,
          "a member must never be taken back to a checkpoint",
          "null; the data directory may lie on ZFS all the same");
    }
    if (config.backup() != null && config.backup().restoreIfEmpty()) {
      reader.wrong(
          BackupSettings.RESTORE_IF_EMPTY,
          "an empty member gets its data from the others",
          "false; \"pinfold restore\" on one member if all are lost");
    }
  }

  public String name() {
    return self.name();
  }

  /// Whether a member may be at an address.
  public boolean protects(ListenAddress address) {
    return tls != null || plaintext || address.isLoopback();
  }

  /// How the member runs.
  public MemberOptions options(NodeConfig node) {
    SortedMap<String, String> addresses = new TreeMap<>();
    members.forEach(member -> addresses.put(member.name(), member.address().toString()));
    return new MemberOptions(
        name(),
        addresses,
        listen.socketAddress(),
        tls,
        node.databaseDirectory(),
        node.memberDirectory(),
        node.database(),
        node.backup() == null ? 0 : node.backup().journalBytes(),
        tuning);
  }
}
