package dev.pinfold.contentbackup.archive;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import java.util.ArrayList;
import java.util.List;

/// Relates the two CID versions of one root. The archive treats them as the same content.
final class CidVersions {
  private CidVersions() {}

  static Cid v1(Cid cid) {
    return cid.version() == 1 ? cid : Cid.v1(cid.codec(), cid.multihash());
  }

  /// Returns the pins that a request keeps under either version of the CIDs.
  static List<Pin> wanted(PinStore store, List<Cid> cids) {
    List<Pin> wanted = new ArrayList<>();
    for (Pin pin :
        PinBatches.abridged(
            store, cids.stream().flatMap(cid -> cid.versions().stream()).distinct().toList())) {
      if (pin != null && !pin.isReleased()) {
        wanted.add(pin);
      }
    }
    return wanted;
  }
}
