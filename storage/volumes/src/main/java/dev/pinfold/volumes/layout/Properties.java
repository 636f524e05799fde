package dev.pinfold.volumes.layout;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.spec.ShardSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Computes the desired ZFS properties of a shard's dataset, in the format of `zfs get -p`.
///
/// All tiers share the settings that make writes durable and that disable access times, executables
/// and devices. The operator's properties override the tier's, unless they would endanger
/// acknowledged writes.
final class Properties {

  /// Durability is said on the dataset itself, whatever it would inherit.
  private static final Map<String, String> BASE =
      Map.of(
          "sync", "standard",
          "checksum", "on",
          "dedup", "off",
          "logbias", "latency",
          "atime", "off",
          "xattr", "sa",
          "exec", "off",
          "setuid", "off",
          "devices", "off");

  /// What is laid down when a block is written: blocks that are there stay as they are.
  static final Set<String> NEW_WRITES_ONLY =
      Set.of("recordsize", "compression", "checksum", "copies", "special_small_blocks", "dedup");

  private static final Pattern SIZE = Pattern.compile("(\\d+)([KMGTPE])", Pattern.CASE_INSENSITIVE);
  private static final String UNITS = "KMGTPE";
  private static final int UNIT_BITS = 10;

  /// A value that is refused, and why.
  private record Refusal(String property, Pattern values, String why) {}

  private static final List<Refusal> REFUSALS =
      List.of(
          refusal("recordsize", "(?!\\d{1,9}[KMkm]?$).*", "expected a size such as 128K or 1M"),
          refusal(
              "sync",
              "disabled",
              "writes would be acknowledged seconds before they reach the disk, and be lost in a"
                  + " power failure; add a log device to make sync=standard fast"),
          refusal(
              "dedup",
              "(?!off$).*",
              "pin records and blocks are unique, so no space is saved, while the deduplication table needs"
                  + " 1.25 GiB of memory per TiB and can only be removed by rewriting all data"),
          refusal(
              "checksum",
              "off",
              "corrupt blocks would go undetected, and a mirror could not repair them"),
          refusal(
              "logbias",
              "throughput",
              "this setting has caused the loss of synced data (OpenZFS issue 18996); a log device"
                  + " is more effective"),
          refusal(
              "redundant_metadata",
              "none|some",
              "one bad sector could destroy a whole file or directory"),
          refusal(
              "readonly",
              "on",
              "the dataset must be writable; replicas are made read-only automatically"),
          refusal(
              "(mountpoint|quota|refquota|reservation|encryption|keyformat|keylocation|canmount)",
              ".*",
              "it is set by a dedicated option or key, or managed by Pinfold"));

  private Properties() {}

  private static Refusal refusal(String property, String values, String why) {
    return new Refusal(property, Pattern.compile(values), why);
  }

  /// What the dataset of a shard is to have.
  ///
  /// @throws ProblemException `unsafe_property`
  static Map<String, String> of(ShardSpec shard) {
    Map<String, String> wanted =
        of(
            shard.tier().properties(),
            shard.properties(),
            "shards." + shard.name() + ".properties.");
    wanted.put("quota", Long.toString(shard.quota()));
    wanted.put("reservation", Long.toString(shard.reservation()));
    if (shard.mountpoint() != null) {
      wanted.put("mountpoint", shard.mountpoint().toString());
    }
    return wanted;
  }

  /// Returns the shared properties, a tier's, and the operator's overrides.
  ///
  /// @param field the prefix with which an error names an override
  /// @throws ProblemException `unsafe_property`
  static Map<String, String> of(
      Map<String, String> tier, Map<String, String> overrides, String field) {
    Map<String, String> wanted = new TreeMap<>(BASE);
    wanted.putAll(tier);
    overrides.forEach(
        (property, value) -> {
          refuse(field, property, value);
          wanted.put(property, plain(value));
        });
    return wanted;
  }

  private static void refuse(String field, String property, String value) {
    for (Refusal refusal : REFUSALS) {
      if (property.matches(refusal.property()) && refusal.values().matcher(value).matches()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.UNSAFE_PROPERTY,
                    property + "=" + value + " is not allowed: " + refusal.why())
                .with("field", field + property)
                .with("value", value));
      }
    }
  }

  /// `16K` is 16384 to those who compare.
  private static String plain(String value) {
    Matcher matcher = SIZE.matcher(value);
    if (!matcher.matches()) {
      return value;
    }
    int unit = UNITS.indexOf(Character.toUpperCase(matcher.group(2).charAt(0))) + 1;
    return Long.toString(Long.parseLong(matcher.group(1)) << (unit * UNIT_BITS));
  }

  /// `name=value` for each that is not as it is to be.
  static List<String> changes(Map<String, String> wanted, Map<String, String> there) {
    List<String> changes = new ArrayList<>();
    new TreeMap<>(wanted)
        .forEach(
            (property, value) -> {
              if (!isSame(value, there.get(property))) {
                changes.add(property + "=" + (isNone(property, value) ? "none" : value));
              }
            });
    return changes;
  }

  /// In OpenZFS 2.3, `xattr=sa` is the default behavior and is printed as `on`.
  private static boolean isSame(String wanted, @Nullable String there) {
    return wanted.equals(there) || (wanted.equals("sa") && "on".equals(there));
  }

  private static boolean isNone(String property, String value) {
    return value.equals("0") && (property.equals("quota") || property.equals("reservation"));
  }
}
