package dev.pinfold.pins.documents;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Encodes a completed operation as a document in the collection `operations`, with the id
/// `<owner>/<operation id>`:
///
/// ```
/// hash, at, cid       the request's hash, the completion time and the pin's CID
/// request, made       the request's key and document at that time; omitted without a request
/// pin                 the pin's document at that time; omitted without a pin
/// ```
final class OperationDocument {

  /// The time from which a document of the collection `relayed` counts its life.
  static final String SINCE = "since";

  private OperationDocument() {}

  /// Contents of a document.
  record Stored(
      byte[] hash, Instant at, Cid cid, @Nullable Pin pin, @Nullable PinRequest request) {}

  static String key(Operation operation) {
    return operation.owner() + "/" + operation.id();
  }

  /// The collection that has it.
  static String collection(Operation operation) {
    return operation.id().startsWith(Operation.RELAYED)
        ? DocumentPinStore.RELAYED
        : DocumentPinStore.OPERATIONS;
  }

  /// The operation of a key and a hash.
  static Operation operation(String key, byte[] hash) {
    int slash = key.indexOf('/');
    return new Operation(Integer.parseInt(key, 0, slash, 10), key.substring(slash + 1), hash);
  }

  static void write(
      byte[] hash, Instant at, Cid cid, Outcome.Done done, PeerAliases aliases, ValueWriter out) {
    out.beginObject();
    members(hash, at, cid, done, aliases, out);
    out.end();
  }

  /// Writes one that has just been done.
  static void write(
      Operation operation,
      Instant at,
      Cid cid,
      Outcome.Done done,
      PeerAliases aliases,
      ValueWriter out) {
    out.beginObject();
    if (operation.id().startsWith(Operation.RELAYED)) {
      out.name(SINCE).string(at.toString());
    }
    members(operation.hash(), at, cid, done, aliases, out);
    out.end();
  }

  private static void members(
      byte[] hash, Instant at, Cid cid, Outcome.Done done, PeerAliases aliases, ValueWriter out) {
    out.name("hash").string(HexFormat.of().formatHex(hash));
    out.name("at").integer(at.toEpochMilli());
    out.name("cid").string(cid.toString());
    PinRequest request = done.request();
    if (request != null) {
      out.name("request").string(RequestKey.of(request.id()));
      RequestDocument.write(request, out.name("made"));
    }
    Pin pin = done.pin();
    if (pin != null) {
      PinDocument.write(
          pin.summarizedFor(request == null ? 0 : request.owner()), "", aliases, out.name("pin"));
    }
  }

  static Stored decode(ValueReader document, PeerAliases aliases) {
    byte[] hash = {};
    Instant at = Instant.EPOCH;
    Cid cid = null;
    PinRequest request = null;
    Pin pin = null;
    RequestId id = null;

    for (ValueReader member = document.children(); member.next(); ) {
      switch (member.name()) {
        case "hash" -> hash = HexFormat.of().parseHex(member.string());
        case "at" -> at = Instant.ofEpochMilli(member.integer());
        case "cid" -> cid = Cid.parse(member.string());
        case "request" -> id = RequestKey.parse(member.string());
        case "made" -> request = RequestDocument.decode(Objects.requireNonNull(id), member);
        case "pin" -> pin = PinDocument.decode(Objects.requireNonNull(cid), member, aliases);
        default -> {}
      }
    }

    return new Stored(hash, at, Objects.requireNonNull(cid), pin, request);
  }
}
