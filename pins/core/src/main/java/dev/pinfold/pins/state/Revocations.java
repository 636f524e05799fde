package dev.pinfold.pins.state;

import com.fasterxml.jackson.databind.MappingIterator;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Repeats in a restored store the revocations and restrictions that followed its restore point.
/// They are found by
/// comparing it with later states, which also works across gaps in a journal and for the backups of
/// earlier releases.
///
/// Not thread-safe.
public final class Revocations {

  /// The credentials of a later state.
  private static final class Later {
    final Instant time;
    final Set<String> tokens = new HashSet<>();
    final Set<String> leavingOwners = new HashSet<>();
    final Set<String> restricted = new HashSet<>();
    final Map<String, String> linkKeys = new HashMap<>();
    RestoreMark.@Nullable Restore restore;

    Later(Instant time) {
      this.time = time;
    }

    /// @param json null if the record was removed
    void put(String kind, String id, byte @Nullable [] json) {
      if (kind.equals(RecordKind.TOKENS.storedName())) {
        set(tokens, id, json != null);
      } else if (kind.equals(RecordKind.OWNERS.storedName())) {
        set(leavingOwners, id, json != null && Owners.OWNERS.decode(json).leaving());
      } else if (kind.equals(RecordKind.OWNER_GATEWAYS.storedName())) {
        OwnerGateways.Stored gateway = json == null ? null : OwnerGateways.SETTINGS.decode(json);
        linkKeys.put(id, gateway == null ? "" : gateway.linkKey());
        set(restricted, id, gateway != null && gateway.settings().restricted());
      } else if (kind.equals(RecordKind.SERVER.storedName())
          && id.equals(RestoreMark.ID)
          && json != null) {
        restore = RestoreMark.TABLE.decode(json).restore();
      }
    }

    private static void set(Set<String> ids, String id, boolean included) {
      boolean _ = included ? ids.add(id) : ids.remove(id);
    }

    /// A removal invalidates an owner's tokens at its start, and deletes them at its end.
    boolean accepts(Token token) {
      return tokens.contains(token.hash()) && !leavingOwners.contains(token.owner());
    }

    /// Returns whether this state once contained what the restored one created at a time. It did
    /// not if it descends from another restore, to an earlier point.
    boolean knew(Instant created, RestoreMark.@Nullable Restore ofRestored) {
      return !created.isAfter(time)
          && (restore == null
              || (ofRestored != null && restore.id().equals(ofRestored.id()))
              || !created.isAfter(restore.moment()));
    }
  }

  private final List<Later> states = new ArrayList<>();

  /// Adds the state of a store at a time after the restore point.
  public void add(Registry registry, Instant time) {
    Later later = new Later(time);
    for (RecordKind kind :
        List.of(RecordKind.TOKENS, RecordKind.OWNERS, RecordKind.OWNER_GATEWAYS)) {
      kind.forEach(registry, (id, json) -> later.put(kind.storedName(), id, json));
    }
    later.restore = new RestoreMark(registry).last();
    states.add(later);
  }

  /// Adds a later state from the lines of a keyspace backup.
  ///
  /// @param time up to which the lines are complete
  public void add(InputStream lines, Instant time) throws IOException {
    Later later = new Later(time);
    try (MappingIterator<StateLine> read =
        StateJson.MAPPER.readerFor(StateLine.class).readValues(lines)) {
      while (read.hasNextValue()) {
        StateLine.Small record = read.nextValue().record();
        if (record != null) {
          later.put(
              record.kind(),
              record.id(),
              record.value().isNull() ? null : StateJson.MAPPER.writeValueAsBytes(record.value()));
        }
      }
    }
    states.add(later);
  }

  /// Revokes the tokens that a later state lacks, and the signed links whose key it has replaced.
  /// Restricts the owners that it has restricted.
  /// Call it before the store gets its own [RestoreMark].
  ///
  /// @param warnings receives a message for each revocation
  public void apply(Registry restored, Consumer<String> warnings) {
    if (states.isEmpty()) {
      return;
    }
    SecureRandom random = new SecureRandom();
    Owners owners = new Owners(restored, Clock.systemUTC(), random);
    Tokens tokens = owners.tokens();
    RestoreMark.Restore restore = new RestoreMark(restored).last();
    for (Token token : tokens.all(each -> isRevoked(each, restore))) {
      tokens.revoke(token.hash());
      String holder = token.owner() == null ? token.label() : token.owner();
      warnings.accept("the token %.12s of %s stays revoked".formatted(token.hash(), holder));
    }
    OwnerGateways.SETTINGS.forEach(
        restored,
        (id, gateway) -> {
          String key = gateway.linkKey();
          if (states.stream()
              .anyMatch(later -> !later.linkKeys.getOrDefault(id, key).equals(key))) {
            int owner = Integer.parseInt(id);
            new OwnerGateways(restored).revokeLinks(owner, random);
            warnings.accept("the signed links of " + owners.nameOf(owner) + " stay revoked");
          }
        });
    OwnerGateways gateways = new OwnerGateways(restored);
    for (String id : states.stream().flatMap(later -> later.restricted.stream()).toList()) {
      int owner = Integer.parseInt(id);
      if (RecordKind.OWNER_NUMBERS.get(restored, id) != null && !gateways.of(owner).restricted()) {
        gateways.restrict(owner, random);
        warnings.accept("the gateway access of " + owners.nameOf(owner) + " stays restricted");
      }
    }
  }

  private boolean isRevoked(Token token, RestoreMark.@Nullable Restore restore) {
    return states.stream()
        .anyMatch(later -> !later.accepts(token) && later.knew(token.created(), restore));
  }
}
