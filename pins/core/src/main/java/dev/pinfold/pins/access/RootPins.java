package dev.pinfold.pins.access;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.OverQuota;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The pins of one root under its equivalent CIDs, and the owners who keep them.
///
/// @param claims one per owner, in the order in which owners pay: recursive before direct requests,
///     and then the oldest first. Retained roots sort last by their ids
record RootPins(List<Pin> pins, List<Claim> claims) {

  record Claim(int owner, boolean wholeDag) {}

  /// The codecs that Kubo can pin: those named in [Cid], DAG-JSON, DAG-JOSE, JSON, CBOR and Git.
  private static final List<Long> CODECS =
      List.of(
          Cid.DAG_PB, Cid.RAW, Cid.DAG_CBOR, Cid.LIBP2P_KEY, 0x129L, 0x85L, 0x200L, 0x51L, 0x78L);

  /// Reads the pins of a CID in both versions.
  static RootPins of(PinStore store, Cid cid) {
    return read(store, cid, cid.versions().stream());
  }

  /// Reads the pins of a CID's block under the other codecs.
  static RootPins ofOtherCodecs(PinStore store, Cid cid) {
    return read(
        store,
        cid,
        CODECS.stream()
            .filter(codec -> codec != cid.codec())
            .flatMap(codec -> Cid.v1(codec, cid.multihash()).versions().stream()));
  }

  private static RootPins read(PinStore store, Cid root, Stream<Cid> cids) {
    List<Pin> pins = new ArrayList<>();
    for (Pin pin : store.pins(cids.toList())) {
      if (pin != null && !pin.isReleased() && !OverQuota.hasFailed(pin)) {
        pins.add(pin.abridged());
      }
    }
    boolean sameCodec = pins.stream().allMatch(pin -> pin.cid().codec() == root.codec());
    Map<Integer, Claim> claims = new LinkedHashMap<>();
    pins.stream()
        .flatMap(pin -> pin.requests().stream())
        .filter(ref -> ref.isActive() && ref.id().payer() != RequestId.RETENTION_OWNER)
        .sorted(
            Comparator.comparing((RequestRef ref) -> ref.mode() != PinMode.RECURSIVE)
                .thenComparing(RequestRef::id))
        .forEachOrdered(
            ref ->
                claims.putIfAbsent(
                    ref.id().payer(),
                    new Claim(ref.id().payer(), sameCodec && ref.mode() == PinMode.RECURSIVE)));
    return new RootPins(List.copyOf(pins), List.copyOf(claims.values()));
  }

  boolean hasReplica() {
    return pins.stream()
        .flatMap(pin -> pin.placements().values().stream())
        .anyMatch(placement -> placement.status() == PlacementStatus.PINNED);
  }

  boolean isKeptBy(int owner) {
    return claims.stream().anyMatch(claim -> claim.owner() == owner);
  }

  int heapBytes() {
    return 256 + pins.stream().mapToInt(pin -> 512 + pin.heapBytes()).sum();
  }
}
