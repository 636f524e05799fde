package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.ValueTypes;
import dev.pinfold.replication.MemberOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `replicated.*` configuration keys.
final class ReplicatedSettings {

  static final String SECTION = "replicated.";

  private static final SettingGroup KEYS = new SettingGroup(SECTION);

  private ReplicatedSettings() {}

  static final Setting<List<MemberAddress>> MEMBERS =
      KEYS.define(
          "members",
          ValueTypes.list(
              ValueTypes.scalar(
                  "a member", MemberAddress.ALLOWED, (text, _) -> MemberAddress.parse(text))),
          "[]",
          "This member and the members with which it bootstraps the cluster, or through which"
              + " it joins. Afterwards, change the membership with \"pinfold cluster add\""
              + " and \"remove\".");
  static final Setting<@Nullable String> NAME =
      KEYS.define(
          "name",
          ValueTypes.optional(
              ValueTypes.matching(MemberOptions.NAME, "a name", "letters, digits, '_' and '-'")),
          "null",
          "Name of this member. null selects the member whose address belongs to this"
              + " machine.");
  static final Setting<@Nullable ListenAddress> LISTEN =
      KEYS.define(
          "listen",
          ValueTypes.optional(ValueTypes.address()),
          "null",
          "Address to listen on for other members. null uses this member's address in"
              + " replicated.members.");
  static final Setting<@Nullable Path> TLS =
      KEYS.define(
          "tls",
          ValueTypes.protecting(ValueTypes.path()),
          "null",
          "Directory with tls.crt, tls.key and ca.crt for mutual TLS, as created by \"pinfold"
              + " cluster certify\". Anyone with a certificate from that CA is trusted as a"
              + " member.");
  static final Setting<Boolean> PLAINTEXT =
      KEYS.define(
          "plaintext",
          ValueTypes.flag(),
          "false",
          "Allow members on different machines to communicate without TLS. Anyone who can"
              + " reach a member can then read and change all data.");
  static final Setting<Duration> ELECTION =
      KEYS.define(
          "election-timeout",
          ValueTypes.duration(Duration.ofMillis(100), Duration.ofSeconds(3)),
          "600ms",
          "Minimum time without contact from the leader before an election starts (failover)."
              + " Use at least ten times the round-trip time between members.");
  static final Setting<Long> LOG_MAX =
      KEYS.define(
          "log-max",
          ValueTypes.size(64L << 10, 16L << 30),
          "256MiB",
          "Size limit of the Raft log. A member that has missed less than half of it catches"
              + " up without a checkpoint transfer.");
  static final Setting<Duration> LOG_KEPT =
      KEYS.define(
          "log-kept",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofDays(30)),
          "6h",
          "Age limit of the entries in the Raft log.");
  static final Setting<Long> CHECKPOINT_RATE =
      KEYS.define(
          "checkpoint-rate",
          ValueTypes.size(16L << 10, 16L << 30),
          "64MiB",
          "Rate limit for sending checkpoints to other members, in bytes per second.");
  static final Setting<Duration> COMPARE_EVERY =
      KEYS.define(
          "compare-every",
          ValueTypes.duration(Duration.ofMinutes(1), Duration.ofDays(366)),
          "1d",
          "Interval between consistency checks, in which all members read their entire"
              + " databases and compare them.");
  static final Setting<Long> UNDER_WAY =
      KEYS.define(
          "groups-under-way",
          ValueTypes.number(1, 64),
          "1",
          "Maximum number of commit groups awaiting a quorum at once (pipelining). Higher"
              + " values help when latency between members is high.");

  static final List<Setting<?>> ALL = List.copyOf(KEYS.all());
}
