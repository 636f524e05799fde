package dev.pinfold.pins.documents;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.PinsetEntry;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The entry of a [PinDocument] with one request, as most are, whose texts stay where they lie.
///
/// @param meta before its first member
/// @param peers before the first allocation
record StoredEntry(
    String cid,
    PinSpec options,
    Instant created,
    @Nullable ValueReader meta,
    @Nullable ValueReader peers)
    implements PinsetEntry {

  /// The entry of any pin's document.
  static PinsetEntry read(String id, ValueReader document) {
    SpecFields.Reader spec = new SpecFields.Reader();
    String name = "";
    ValueReader meta = null;
    ValueReader peers = null;
    boolean single = false;
    for (ValueReader member = document.children(); member.next(); ) {
      switch (member.name()) {
        case "name" -> name = member.string();
        case "meta" -> {
          if (isSorted(member.children())) {
            meta = member.children();
          } else {
            spec.read(member);
          }
        }
        case "requests" -> single = isSingle(member.children());
        case "allocations" -> peers = member.children();
        case "placements", "pending", "status", "size", "updated", "version" -> {}
        default -> spec.read(member);
      }
    }
    return single
        ? new StoredEntry(id, spec.spec(name), spec.made(0), meta, peers)
        : PinsetEntry.of(PinDocument.decode(Cid.parse(id), document));
  }

  private static boolean isSingle(ValueReader elements) {
    return elements.next() && !elements.next();
  }

  /// Members lie in the order in which the collection first saw their names.
  private static boolean isSorted(ValueReader members) {
    String last = "";
    while (members.next()) {
      String key = members.name();
      if (key.compareTo(last) < 0) {
        return false;
      }
      last = key;
    }
    return true;
  }

  @Override
  public boolean isReleased() {
    return false;
  }

  @Override
  public int replicationMin() {
    return options.replicationMin();
  }

  @Override
  public int replicationMax() {
    return options.replicationMax();
  }

  @Override
  public boolean hasMetadata() {
    return meta != null || !options.metadata().isEmpty();
  }

  @Override
  public void metadata(Texts to) {
    if (meta == null) {
      to.entries(options.metadata());
      return;
    }
    while (meta.next()) {
      to.key(meta.name());
      meta.string(to::text);
    }
  }

  @Override
  public void allocations(Texts to) {
    while (peers != null && peers.next()) {
      peers.string(to::text);
    }
  }
}
