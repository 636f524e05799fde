package dev.pinfold.http.admin.support;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.exchange.IpfsLink;
import dev.pinfold.http.exchange.PeerIdRule;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.service.SpecEdit;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/// Parses a pin spec from JSON. Omitted fields take the server's defaults.
public final class PinSpecJson {

  /// The fields of a spec.
  private static final List<String> MEMBERS =
      List.of(
          "name",
          "mode",
          "replication_min",
          "replication_max",
          "expire_at",
          "expire_in",
          "metadata",
          "pin_update",
          "origins",
          "user_allocations");

  private static final int CID_CHARS_MAX = 2_048;
  public static final int NAME_CHARS_MAX = 1_024;
  private static final int REPLICATION_MAX = 10_000;

  private final Clock clock;

  public PinSpecJson(Clock clock) {
    this.clock = clock;
  }

  /// Reads the parameters of a pin request.
  ///
  /// @param more additional fields to allow
  public PinSpec read(Members wish, String... more) {
    List<String> known = new ArrayList<>(MEMBERS);
    known.addAll(ExtensionFields.NAMES);
    known.addAll(List.of(more));
    wish.only(known.toArray(String[]::new));
    SpecEdit.Replication factors = replication(wish).of(PinSpec.DEFAULT);
    PinSpec.Builder spec =
        new PinSpec.Builder()
            .name(wish.text("name", "", NAME_CHARS_MAX))
            .mode(mode(wish))
            .replication(factors.min(), factors.max())
            .expireAt(wish.end("expire_at", "expire_in", clock));

    JsonValue metadata = wish.object().optional("metadata");
    if (metadata != null) {
      spec.metadata(metadata.asTextMap());
    }
    if (wish.has("pin_update")) {
      spec.pinUpdate(cid(wish, "pin_update"));
    }
    List<String> peers = new ArrayList<>();
    texts(wish, "user_allocations")
        .forEach(peer -> peers.add(PeerIdRule.check("user_allocations", peer)));
    List<String> origins = new ArrayList<>();
    texts(wish, "origins").forEach(origin -> origins.add(origin(origin)));
    spec.userAllocations(peers).origins(origins);
    ExtensionFields.read(wish.object(), spec, Priority.CRITICAL, PinSpecJson::invalid);
    return spec.build();
  }

  /// Reads the replication factors that are given.
  public static SpecEdit.Replication replication(Members wish) {
    boolean hasAny = wish.has("replication_min") || wish.has("replication_max");
    int omitted = hasAny ? SpecEdit.Replication.UNCHANGED : 0;
    return new SpecEdit.Replication(
        (int) wish.number("replication_min", omitted, -1, REPLICATION_MAX),
        (int) wish.number("replication_max", omitted, -1, REPLICATION_MAX));
  }

  /// Reads a CID field.
  public static Cid cid(Members members, String name) {
    String text = members.required(name, CID_CHARS_MAX);
    try {
      return IpfsLink.cid(text);
    } catch (ProblemException e) {
      throw Members.invalid(
          members.object().place() + "." + name, text, "a CID (" + e.problem().message() + ")");
    }
  }

  public static List<String> texts(Members wish, String name) {
    JsonValue value = wish.object().optional(name);
    return value == null ? List.of() : value.asTexts();
  }

  private static PinMode mode(Members wish) {
    String word = wish.text("mode", PinMode.RECURSIVE.word(), 64);
    for (PinMode mode : PinMode.values()) {
      if (mode.word().equals(word)) {
        return mode;
      }
    }
    throw Members.invalid("$.mode", word, "recursive or direct");
  }

  /// Returns the failure for a value that is not among the allowed ones.
  public static RuntimeException invalid(JsonValue value, List<String> allowed) {
    return Members.invalid(
        value.place(), Members.bounded(value, 64), ExtensionFields.listed(allowed, "or"));
  }

  public static String origin(String text) {
    try {
      Multiaddr address = Multiaddr.parse(text);
      if (address.hasPeerId()) {
        return address.toString();
      }
    } catch (ProblemException _) {
      // Reported below, like an address without a peer ID.
    }
    throw Members.invalid("$.origins", text, "multiaddresses that end in /p2p/ and a peer ID");
  }
}
