package dev.pinfold.pins.egress;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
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
  private static final String KEY = "link_key";

  private final Registry registry;

  public OwnerGateways(Registry registry) {
    this.registry = registry;
  }

  public GatewaySettings of(int owner) {
    return decode(stored(owner));
  }

  /// Returns the numbers of the restricted owners. Reads the settings of all owners.
  public Set<Integer> restricted() {
    Set<Integer> owners = new HashSet<>();
    RecordKind.OWNER_GATEWAYS.forEach(
        registry,
        (owner, record) -> {
          if (isRestricted(RecordJson.readOrEmpty(record))) {
            owners.add(Integer.valueOf(owner));
          }
        });
    return owners;
  }

  /// Returns the key that signs an owner's links, or an empty string if it is not created yet.
  public String linkKey(int owner) {
    return linkKey(stored(owner));
  }

  /// Returns the link key in an owner's stored record.
  public static String linkKey(JsonNode record) {
    return record.path(KEY).asText();
  }

  /// Returns whether an owner's stored record restricts its access.
  public static boolean isRestricted(JsonNode record) {
    return record.path("restricted").asBoolean();
  }

  /// Restricts an owner's access, and keeps its other settings.
  public void restrict(int owner, SecureRandom random) {
    update(
        owner,
        record -> record.put("restricted", true).put(KEY, record.path(KEY).asText(newKey(random))));
  }

  /// Returns the number of the owner with this lowercase host name, or 0.
  public int ownerOf(String host) {
    int owner =
        isHost(host)
            ? RecordJson.readOrEmpty(RecordKind.GATEWAY_HOSTS.get(registry, host))
                .path("owner")
                .asInt()
            : 0;
    // An older version leaves the settings of an owner that it removes.
    return owner != 0
            && of(owner).host().equals(host)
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
    String host = change.apply(before).host();
    if (!host.isEmpty() && !host.equals(before.host())) {
      reserve(host, owner, now);
    }
    GatewaySettings after =
        decode(
            update(
                owner,
                record -> {
                  GatewaySettings settings = change.apply(decode(record));
                  return record
                      .put("host", settings.host())
                      .put("site", settings.site())
                      .put("restricted", settings.restricted())
                      .put("bytes_max", settings.bytesMax())
                      .put("bytes_per_second", settings.bytesPerSecond())
                      .put(KEY, record.has(KEY) ? record.path(KEY).asText() : newKey(random));
                }));
    if (!after.host().equals(before.host())) {
      release(before.host(), owner);
    }
    return after;
  }

  /// Replaces the link key, which invalidates all of the owner's signed links.
  public void revokeLinks(int owner, SecureRandom random) {
    update(owner, record -> record.put(KEY, newKey(random)));
  }

  /// Deletes the settings of a removed owner.
  public void remove(int owner) {
    release(of(owner).host(), owner);
    RecordKind.OWNER_GATEWAYS.remove(registry, Integer.toString(owner));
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
    byte[] found = RecordKind.GATEWAY_HOSTS.get(registry, host);
    ObjectNode entry = RecordJson.readOrEmpty(found);
    boolean free =
        found == null
            || entry.path("owner").asInt() == owner
            || (ownerOf(host) == 0
                && Math.abs(now.toEpochMilli() - entry.path("at").asLong()) > RESERVED.toMillis());
    byte[] own =
        RecordJson.write(
            JsonNodeFactory.instance
                .objectNode()
                .put("owner", owner)
                .put("at", now.toEpochMilli()));
    byte[] kept =
        free
            ? RecordKind.GATEWAY_HOSTS.update(
                registry, host, old -> Arrays.equals(old, found) ? own : old)
            : found;
    if (RecordJson.readOrEmpty(kept).path("owner").asInt() != owner) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.HOST_IN_USE,
                  "another owner has this gateway host; remove it from that owner first")
              .with("host", host));
    }
  }

  private void release(String host, int owner) {
    if (!host.isEmpty()) {
      RecordKind.GATEWAY_HOSTS.update(
          registry,
          host,
          old -> RecordJson.readOrEmpty(old).path("owner").asInt() == owner ? null : old);
    }
  }

  private static String newKey(SecureRandom random) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  private ObjectNode stored(int owner) {
    return RecordJson.readOrEmpty(RecordKind.OWNER_GATEWAYS.get(registry, Integer.toString(owner)));
  }

  private ObjectNode update(int owner, UnaryOperator<ObjectNode> change) {
    return RecordJson.readOrEmpty(
        RecordKind.OWNER_GATEWAYS.update(
            registry,
            Integer.toString(owner),
            old -> RecordJson.write(change.apply(RecordJson.readOrEmpty(old)))));
  }

  private static GatewaySettings decode(ObjectNode record) {
    return new GatewaySettings(
        record.path("host").asText(),
        record.path("site").asText(),
        record.path("restricted").asBoolean(),
        record.path("bytes_max").asLong(),
        record.path("bytes_per_second").asLong());
  }
}
