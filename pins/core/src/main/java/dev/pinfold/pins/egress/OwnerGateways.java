package dev.pinfold.pins.egress;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Stores the owners' [GatewaySettings] and link keys by owner number, and an index by host name.
/// An index entry counts only while its owner's settings have that host name.
///
/// Thread-safe. Nothing is cached.
public final class OwnerGateways {
  public static final int HOST_CHARS_MAX = 253;

  /// At least two labels, the last of which is not numeric.
  private static final Pattern HOST =
      Pattern.compile("([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?");

  /// How long an index entry reserves a host name before the settings confirm it.
  private static final Duration RESERVED = Duration.ofMinutes(1);

  private static final int KEY_BYTES = 32;

  /// An owner's record.
  ///
  /// @param linkKey empty until the key is created
  public record Stored(@JsonUnwrapped GatewaySettings settings, String linkKey) {}

  /// @param at when the host name was reserved
  private record Host(int owner, Instant at) {}

  public static final RecordTable<Stored> SETTINGS =
      RecordTable.of(RecordKind.OWNER_GATEWAYS, Stored.class);
  private static final RecordTable<Host> HOSTS =
      RecordTable.of(RecordKind.GATEWAY_HOSTS, Host.class);

  private final Registry registry;

  public OwnerGateways(Registry registry) {
    this.registry = registry;
  }

  public GatewaySettings of(int owner) {
    return stored(owner).settings();
  }

  /// Returns the numbers of the restricted owners. Reads the settings of all owners.
  public Set<Integer> restricted() {
    Set<Integer> owners = new HashSet<>();
    SETTINGS.forEach(
        registry,
        (owner, record) -> {
          if (record.settings().restricted()) {
            owners.add(Integer.valueOf(owner));
          }
        });
    return owners;
  }

  /// Returns the key that signs an owner's links, or an empty string if it is not created yet.
  public String linkKey(int owner) {
    return stored(owner).linkKey();
  }

  /// Restricts an owner's access, and keeps its other settings.
  public void restrict(int owner, SecureRandom random) {
    update(
        owner,
        old ->
            new GatewaySettings(
                old.host(), old.aliases(), old.site(), true, old.bytesMax(), old.bytesPerSecond()),
        random);
  }

  /// Returns the number of the owner with this lowercase host name, or 0.
  public int ownerOf(String host) {
    int owner = isHost(host) ? HOSTS.getOrDefault(registry, host).owner() : 0;
    // An older version leaves the settings of an owner that it removes.
    return owner != 0
            && of(owner).hosts().contains(host)
            && RecordKind.FORMER_OWNERS.get(registry, Integer.toString(owner)) == null
        ? owner
        : 0;
  }

  private static boolean isHost(String host) {
    return host.length() <= HOST_CHARS_MAX && HOST.matcher(host).matches();
  }

  /// Changes an owner's settings atomically, and creates a missing link key.
  ///
  /// @param change may run more than once
  /// @throws ProblemException `invalid_host`, `host_in_use`
  public GatewaySettings change(
      int owner, UnaryOperator<GatewaySettings> change, Instant now, SecureRandom random) {
    GatewaySettings before = of(owner);
    List<String> reserved = new ArrayList<>(before.hosts());
    try {
      for (String host : change.apply(before).hosts()) {
        if (!reserved.contains(host)) {
          reserve(host, owner, now);
          reserved.add(host);
        }
      }
    } catch (ProblemException e) {
      releaseUnused(reserved, of(owner), owner);
      throw e;
    }
    GatewaySettings after = update(owner, change, random);
    releaseUnused(reserved, after, owner);
    return after;
  }

  private void releaseUnused(List<String> hosts, GatewaySettings settings, int owner) {
    hosts.stream()
        .filter(host -> !settings.hosts().contains(host))
        .forEach(host -> release(host, owner));
  }

  /// Replaces the link key, which invalidates all of the owner's signed links.
  public void revokeLinks(int owner, SecureRandom random) {
    SETTINGS.edit(
        registry, Integer.toString(owner), old -> new Stored(old.settings(), newKey(random)));
  }

  /// Deletes the settings of a removed owner.
  public void remove(int owner) {
    of(owner).hosts().forEach(host -> release(host, owner));
    new EgressWarnings(registry).remove(owner);
    SETTINGS.remove(registry, Integer.toString(owner));
  }

  private void reserve(String host, int owner, Instant now) {
    if (!isHost(host)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_HOST,
                  "a gateway host must be a DNS name such as files.example.org, without a scheme or port")
              .with("host", host));
    }
    Host found = HOSTS.get(registry, host);
    boolean free =
        found == null
            || found.owner() == owner
            || (ownerOf(host) == 0
                && Duration.between(found.at(), now).abs().compareTo(RESERVED) > 0);
    Host kept =
        free
            ? HOSTS.update(
                registry, host, old -> Objects.equals(old, found) ? new Host(owner, now) : old)
            : found;
    if (kept == null || kept.owner() != owner) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.HOST_IN_USE,
                  "another owner has this gateway host; remove it from that owner first")
              .with("host", host));
    }
  }

  private void release(String host, int owner) {
    HOSTS.update(registry, host, old -> old == null || old.owner() == owner ? null : old);
  }

  private static String newKey(SecureRandom random) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  private Stored stored(int owner) {
    return SETTINGS.getOrDefault(registry, Integer.toString(owner));
  }

  private GatewaySettings update(
      int owner, UnaryOperator<GatewaySettings> change, SecureRandom random) {
    return SETTINGS
        .edit(
            registry,
            Integer.toString(owner),
            old ->
                new Stored(
                    change.apply(old.settings()),
                    old.linkKey().isEmpty() ? newKey(random) : old.linkKey()))
        .settings();
  }
}
