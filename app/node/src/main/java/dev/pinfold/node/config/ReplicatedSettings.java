package dev.pinfold.node.config;

import dev.pinfold.replication.MemberOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of a replicated store.
final class ReplicatedSettings {

  static final String SECTION = "replicated.";

  private static final List<Setting<?>> DEFINED = new ArrayList<>();

  private ReplicatedSettings() {}

  private static <T extends @Nullable Object> Setting<T> define(
      String name, ValueType<T> type, String fallback, String about) {
    Setting<T> setting = new Setting<>(SECTION + name, type, fallback, about);
    DEFINED.add(setting);
    return setting;
  }

  static final Setting<List<MemberAddress>> MEMBERS =
      define(
          "members",
          ValueTypes.list(
              ValueTypes.scalar(
                  "a member", MemberAddress.ALLOWED, (text, _) -> MemberAddress.parse(text))),
          "[]",
          "Those who begin the cluster, or are asked to let this one in, and this one."
              + " Later \"pinfold cluster add\" and \"remove\" change who is a member.");
  static final Setting<@Nullable String> NAME =
      define(
          "name",
          ValueTypes.optional(
              ValueTypes.matching(MemberOptions.NAME, "a name", "letters, digits, '_' and '-'")),
          "null",
          "Which of them this is; null for the one at an address of this machine.");
  static final Setting<@Nullable ListenAddress> LISTEN =
      define(
          "listen",
          ValueTypes.optional(ValueTypes.address()),
          "null",
          "Where it listens for the others; null for its address in the list.");
  static final Setting<@Nullable Path> TLS =
      define(
          "tls",
          ValueTypes.protecting(ValueTypes.path()),
          "null",
          "A directory with tls.crt, tls.key and ca.crt, as \"pinfold cluster certify\" makes it."
              + " Whoever has a certificate of that authority counts as a member.");
  static final Setting<Boolean> PLAINTEXT =
      define(
          "plaintext",
          ValueTypes.flag(),
          "false",
          "Whether members on several machines may do without TLS."
              + " Whoever reaches one can then read and change everything.");
  static final Setting<Duration> ELECTION =
      define(
          "election-timeout",
          ValueTypes.duration(Duration.ofMillis(100), Duration.ofSeconds(3)),
          "600ms",
          "The least silence of a leader after which another is elected:"
              + " ten times the round trip between members, or more.");
  static final Setting<Long> LOG_MAX =
      define(
          "log-max",
          ValueTypes.size(64L << 10, 16L << 30),
          "256MiB",
          "To what the log is kept. A member that has missed less than half"
              + " needs no checkpoint.");
  static final Setting<Duration> LOG_KEPT =
      define(
          "log-kept",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofDays(30)),
          "6h",
          "Likewise, in time.");
  static final Setting<Long> CHECKPOINT_RATE =
      define(
          "checkpoint-rate",
          ValueTypes.size(16L << 10, 16L << 30),
          "64MiB",
          "The most that is sent of checkpoints in a second.");
  static final Setting<Duration> COMPARE_EVERY =
      define(
          "compare-every",
          ValueTypes.duration(Duration.ofMinutes(1), Duration.ofDays(366)),
          "1d",
          "How often all members read their whole databases, and compare them.");
  static final Setting<Long> UNDER_WAY =
      define(
          "groups-under-way",
          ValueTypes.number(1, 64),
          "1",
          "How many groups of commits may wait for a majority at once."
              + " More pay where members are far apart.");

  static final List<Setting<?>> ALL = List.copyOf(DEFINED);
}
