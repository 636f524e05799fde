package dev.pinfold.pins.documents;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinsetEntry;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A pinset entry that reads its strings directly from a stored [PinDocument], without copying.
///
/// @param shared the pin's requests if it has several; a single request is described by the options
/// @param meta a reader positioned before the first metadata field
/// @param peers a reader positioned before the first allocation
record StoredEntry(
    String cid,
    PinSpec options,
    Instant created,
    boolean isReleased,
    List<RequestRef> shared,
    @Nullable ValueReader meta,
    @Nullable ValueReader peers,
    PeerAliases aliases)
    implements PinsetEntry {

  /// Returns null for a pin with pages of requests, which must be decoded.
  static @Nullable PinsetEntry read(String id, ValueReader document, PeerAliases aliases) {
    SpecFields.Reader spec = new SpecFields.Reader();
    String name = "";
    ValueReader meta = null;
    ValueReader peers = null;
    boolean unallocated = false;
    boolean released = true;
    List<RequestRef> shared = List.of();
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
        case "requests" -> {
          if (isSingle(member.children())) {
            ValueReader only = member.children();
            released = only.next() && PinDocument.isRejected(only.string());
          } else {
            shared = PinDocument.requests(member);
            released = shared.stream().noneMatch(RequestRef::isActive);
          }
        }
        case PinDocument.PAGES -> {
          return null;
        }
        case "allocations" -> peers = member.children();
        case "unallocated" -> unallocated = true;
        case EventLog.FIELD,
            "placements",
            "pending",
            "status",
            "size",
            "rootSize",
            "updated",
            "version" -> {}
        default -> spec.read(member);
      }
    }
    return new StoredEntry(
        id,
        spec.spec(name),
        spec.made(0),
        released,
        shared,
        meta,
        unallocated ? null : peers,
        aliases);
  }

  private static boolean isSingle(ValueReader elements) {
    return elements.next() && !elements.next();
  }

  /// Fields are stored in the order in which the collection first saw their names.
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
  public int replicationMin() {
    return shared.isEmpty()
        ? options.replicationMin()
        : RequestRef.widest(shared, RequestRef::replicationMin);
  }

  @Override
  public int replicationMax() {
    return shared.isEmpty()
        ? options.replicationMax()
        : RequestRef.widest(shared, RequestRef::replicationMax);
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
      peers.string((bytes, start, length) -> {
        if (length > 0 && bytes[start] == PinDocument.SEPARATOR) {
          byte[] name = aliases.peer(new String(bytes, start, length, UTF_8)).getBytes(UTF_8);
          to.text(name, 0, name.length);
        } else {
          to.text(bytes, start, length);
        }
      });
    }
  }
}
