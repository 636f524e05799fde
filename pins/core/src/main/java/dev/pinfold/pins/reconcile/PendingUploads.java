package dev.pinfold.pins.reconcile;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.rules.OverQuota;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Finds the uploads that still depend on a peer's daemon. Their temporary pins have no placement,
/// so a drain's sweep does not see them.
public record PendingUploads(PinStore store, Registry registry) {
  /// The start of the key of a temporary pin's record. The daemon's ID, a space and the root
  /// follow.
  public static final String ROOT_KEY = "upload ";

  private static final int PAGE = 500;

  /// The time of an upload whose root has a temporary pin.
  public record PendingRoot(@JsonProperty(required = true) Instant at) {}

  public static final RecordTable<PendingRoot> TABLE =
      RecordTable.of(RecordKind.SERVER, PendingRoot.class);

  /// Returns whether the daemon with this ID may have the temporary pin of an upload.
  public boolean existOn(String daemonId) {
    return TABLE.hasAny(registry, ROOT_KEY + daemonId + " ");
  }

  /// Returns the first page of uploads that lack their minimum of safe replicas, or null if there
  /// are none. It requests the missing hashes, because the receiving server may be gone.
  @Nullable Obstacle find(String peer, FleetState state, Fleet fleet) {
    List<Cid> roots =
        roots(
            peer,
            state,
            (pin, date) -> {
              Assessment assessment = state.assess(pin);
              assessment
                  .checksForMinimum(date)
                  .forEach(check -> fleet.requestChecks(check, List.of(pin)));
              return !assessment.hasSafeMinimum(date);
            });
    return roots.isEmpty()
        ? null
        : new Obstacle(Obstacle.Reason.UPLOAD, roots.size(), roots.getFirst().toString());
  }

  /// Returns the first page of the wanted uploads to a peer's daemon that meet a condition.
  List<Cid> roots(String peer, FleetState state, BiPredicate<Pin, Instant> condition) {
    FleetState.Member member = state.find(peer);
    if (member == null) {
      return List.of();
    }
    String prefix = ROOT_KEY + member.host().daemon().id() + " ";
    for (String after = ""; ; ) {
      Map<String, PendingRoot> page = TABLE.list(registry, prefix, after, PAGE);
      List<String> keys = List.copyOf(page.keySet());
      if (keys.isEmpty()) {
        return List.of();
      }
      List<Cid> roots =
          keys.stream().map(key -> Cid.parse(key.substring(prefix.length()))).toList();
      List<Pin> pending =
          PinBatches.existing(store, roots).stream()
              .filter(pin -> !pin.isReleased() && !OverQuota.hasFailed(pin))
              .filter(
                  pin ->
                      condition.test(
                          pin, Objects.requireNonNull(page.get(prefix + pin.cid())).at()))
              .toList();
      if (!pending.isEmpty()) {
        return pending.stream().map(Pin::cid).toList();
      }
      after = keys.getLast();
    }
  }
}
