package dev.pinfold.http.exchange;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.exchange.Listed.Change;
import dev.pinfold.http.exchange.Listed.LeftOut;
import dev.pinfold.http.exchange.Listed.Reason;
import dev.pinfold.http.exchange.Listed.Wish;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonBool;
import dev.pinfold.http.json.JsonValue.JsonNumber;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonValue.JsonText;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.service.PinService.Imported;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the JSON pin lists of programs other than IPFS Cluster.
///
/// @param cluster parses IPFS Cluster's own format
/// @param ignored receives the fields that are not imported
record ListedJson(ClusterLine cluster, IgnoredInput ignored) {

  /// The field paths that one program uses for a pin.
  ///
  /// @param sign a field that identifies the program
  private record Shape(Form form, String sign, String cid, String name, String metadata) {

    /// Returns the paths of the imported fields.
    Set<String> used() {
      Set<String> used = new HashSet<>(List.of(cid, name, metadata));
      used.remove("");
      if (form == Form.IPFS) {
        used.add(sign);
      } else if (form == Form.PINNING_SERVICE) {
        ExtensionFields.NAMES.forEach(field -> used.add("pin." + field));
      }
      return used;
    }
  }

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(Form.IPFS, "Type", "Cid", "Name", ""),
          new Shape(Form.REMOTE, "Status", "Cid", "Name", ""),
          new Shape(Form.ADDED, "Hash", "Hash", "Name", ""),
          new Shape(Form.PINNING_SERVICE, "requestid", "pin.cid", "pin.name", "pin.meta"),
          new Shape(
              Form.PINATA, "ipfs_pin_hash", "ipfs_pin_hash", "metadata.name", "metadata.keyvalues"),
          new Shape(Form.PINATA, "number_of_files", "cid", "name", "keyvalues"),
          new Shape(Form.PINATA, "mime_type", "cid", "name", "keyvalues"),
          new Shape(Form.STORACHA, "dagSize", "cid", "name", ""),
          new Shape(Form.STORACHA, "root", "root", "", ""));

  /// Parses one pin object.
  ///
  /// @param member its key in the enclosing object, which is the CID in Kubo's output
  Listed read(long line, JsonObject pin, @Nullable String member) {
    if (member != null) {
      ignored.addFields(pin, Set.of("Type", "Name"));
      return ipfs(line, pin, member, text(pin, "Name"));
    }
    if (pin.members().containsKey("before") || pin.members().containsKey("after")) {
      return change(line, pin);
    }
    for (Shape shape : SHAPES) {
      if (pin.optional(shape.sign()) != null) {
        return read(line, pin, shape);
      }
    }
    return new Wish(line, Form.CLUSTER, cluster.parse(pin, ignored), false);
  }

  private Listed change(long line, JsonObject change) {
    Imported before = ofCluster(change.optional("before"));
    Imported after = ofCluster(change.optional("after"));
    Imported either = after == null ? before : after;
    if (either == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID, ErrorCodes.MISSING_JSON_MEMBER, "The entry has no CID."));
    }
    if (before != null && !before.cid().equals(either.cid())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_CHANGE,
                  "The before and after pins of the change have different CIDs.")
              .with("before", before.cid())
              .with("after", either.cid()));
    }
    ignored.addFields(change, Set.of("before", "after"));
    return new Change(line, either.cid(), before, after);
  }

  private @Nullable Imported ofCluster(@Nullable JsonValue pin) {
    return pin == null ? null : cluster.parse(pin.asObject(), ignored);
  }

  private Listed read(long line, JsonObject pin, Shape shape) {
    String cid = text(pin, shape.cid());
    if (pin.optional("date_unpinned") != null) {
      return new LeftOut(line, Reason.UNPINNED);
    }
    ignored.addFields(pin, shape.used());
    if (shape.form() == Form.IPFS) {
      return ipfs(line, pin, cid, text(pin, shape.name()));
    }
    PinSpec.Builder spec =
        new PinSpec.Builder()
            .name(text(pin, shape.name()))
            .metadata(texts(at(pin, shape.metadata())));
    if (shape.form() == Form.PINNING_SERVICE && at(pin, "pin") instanceof JsonObject asked) {
      ClusterLine.extensions(asked, spec);
    }
    return new Wish(line, shape.form(), cluster.pin(parse(cid), spec), false);
  }

  /// Returns a pin that has only a CID and a name.
  Wish plain(long line, Form form, String cid, String name) {
    return new Wish(line, form, cluster.pin(parse(cid), new PinSpec.Builder().name(name)), false);
  }

  /// Parses a CID, which may be written as an IPFS path or URL.
  static Cid parse(String text) {
    if (text.isEmpty()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID, ErrorCodes.MISSING_JSON_MEMBER, "The entry has no CID."));
    }
    return IpfsLink.cid(text);
  }

  private Listed ipfs(long line, JsonObject pin, String cid, String name) {
    return ofDaemon(line, cid, text(pin, "Type"), name);
  }

  /// Returns the entry for a pin listed by an IPFS daemon.
  ///
  /// @param type `recursive`, `direct` or `indirect`, the last optionally followed by the parent
  ///   pin
  Listed ofDaemon(long line, String cid, String type, String name) {
    Cid parsed = parse(cid);
    if (type.startsWith("indirect")) {
      return new LeftOut(line, Reason.INDIRECT);
    }
    PinMode mode = type.equals("direct") ? PinMode.DIRECT : PinMode.RECURSIVE;
    PinSpec.Builder spec = new PinSpec.Builder().name(name).mode(mode);
    return new Wish(line, Form.IPFS, cluster.pin(parsed, spec), false);
  }

  private static @Nullable JsonValue at(JsonObject pin, String path) {
    JsonValue value = pin;
    for (String name : path.split("\\.", -1)) {
      value = value instanceof JsonObject object ? object.optional(name) : null;
    }
    return value;
  }

  /// Reads a string, or the CID in a link object.
  private static String text(JsonObject pin, String path) {
    JsonValue value = at(pin, path);
    if (value instanceof JsonObject link) {
      value = link.optional("/");
    }
    return value == null ? "" : value.asText();
  }

  /// Reads metadata, converting numbers and booleans to strings.
  static Map<String, String> texts(@Nullable JsonValue object) {
    Map<String, String> texts = new LinkedHashMap<>();
    int[] digits = {0};
    if (object != null) {
      object
          .asObject()
          .members()
          .forEach((name, value) -> {
            switch (value) {
              case JsonText text -> texts.put(name, text.text());
              case JsonNumber number -> {
                // An exponent can expand a number a hundredfold, so stop once the metadata is
                // invalid anyway.
                if (digits[0] <= PinLists.PIN_BYTES_MAX) {
                  String plain = number.number().toPlainString();
                  digits[0] += plain.length();
                  texts.put(name, plain);
                }
              }
              case JsonBool bool -> texts.put(name, Boolean.toString(bool.value()));
              case JsonValue.JsonNull _ -> {}
              default -> value.asText();
            }
          });
    }
    return texts;
  }
}
