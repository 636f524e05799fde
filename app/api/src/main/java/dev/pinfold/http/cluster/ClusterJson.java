package dev.pinfold.http.cluster;

import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinsetEntry;
import java.time.Instant;

/// Writes pins as IPFS Cluster does, with the same fields in the same order.
public final class ClusterJson {

  private static final String NEVER = Rfc3339.format(Rfc3339.ZERO);

  private ClusterJson() {}

  /// Writes a pin in the format of exports and of most responses.
  public static void pin(PinsetEntry pin, JsonWriter json) {
    pin(pin, false, json);
  }

  /// Writes a full [Pin] in the same format.
  public static void pin(Pin pin, JsonWriter json) {
    pin(PinsetEntry.of(pin), json);
  }

  static byte[] pin(Pin pin) {
    return Json.document(json -> pin(pin, json));
  }

  /// Formats a newly created pin, whose empty fields IPFS Cluster prints differently.
  static byte[] madePin(Pin pin) {
    return Json.document(json -> pin(PinsetEntry.of(pin), true, json));
  }

  /// Writes a pin for an export. One with several requests has no expiry, because that of its
  /// leading request would remove the content of the others.
  public static void exported(PinsetEntry pin, JsonWriter json) {
    PinSpec spec = pin.options();
    pin(pin, pin.shared().isEmpty() ? spec : spec.toBuilder().expireAt(null).build(), false, json);
  }

  private static void pin(PinsetEntry pin, boolean made, JsonWriter json) {
    pin(pin, pin.options(), made, json);
  }

  /// The mode satisfies all requests, as the replication factors do.
  private static void pin(PinsetEntry pin, PinSpec leading, boolean made, JsonWriter json) {
    PinSpec spec =
        leading.mode() == PinMode.DIRECT
                && leading.type() == PinType.DATA
                && pin.shared().stream().anyMatch(ref -> ref.mode() == PinMode.RECURSIVE)
            ? leading.toBuilder().mode(PinMode.RECURSIVE).build()
            : leading;
    Cid pinUpdate = spec.pinUpdate();
    Cid reference = spec.reference();
    Instant expireAt = spec.expireAt();
    Values values = new Values(json);
    json.beginObject()
        .number("replication_factor_min", pin.replicationMin())
        .number("replication_factor_max", pin.replicationMax())
        .text("name", spec.name())
        .text("mode", spec.mode().word())
        .number("shard_size", spec.shardSize())
        .texts(
            "user_allocations",
            PlacementNotes.preferred(spec).isEmpty() ? null : PlacementNotes.preferred(spec))
        .text("expire_at", expireAt == null ? NEVER : Rfc3339.format(expireAt));
    if (made || pin.hasMetadata()) {
      json.beginObject("metadata");
      pin.metadata(values);
      json.endObject();
    } else {
      json.nul("metadata");
    }
    json.text("pin_update", pinUpdate == null ? null : pinUpdate.toString())
        .texts("origins", spec.origins().isEmpty() && made ? null : spec.origins())
        .text("cid", pin.cid())
        .text("type", spec.type().word())
        .beginArray("allocations");
    pin.allocations(values);
    json.endArray()
        .number("max_depth", spec.maxDepth())
        .text("reference", reference == null ? null : reference.toString())
        .text("timestamp", Rfc3339.format(pin.created()));
    ExtensionFields.write(spec, json);
    json.endObject();
  }

  private record Values(JsonWriter json) implements PinsetEntry.Texts {

    @Override
    public void key(String key) {
      json.name(key);
    }

    @Override
    public void text(String text) {
      json.text(text);
    }

    @Override
    public void text(byte[] utf8, int start, int length) {
      json.text(utf8, start, length);
    }
  }
}
