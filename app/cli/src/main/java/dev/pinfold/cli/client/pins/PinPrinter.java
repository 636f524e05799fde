package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Prints pins and their status in human-readable form.
public final class PinPrinter {

  private static final int NAME_LEAST = 8;

  private final Output output;

  public PinPrinter(Output output) {
    this.output = output;
  }

  /// Starts a pinset table, which the caller fills with [#row] and closes.
  Table list() {
    return output.table(
        Column.whole("CID"),
        Column.text("NAME", NAME_LEAST),
        Column.number("PEERS").wide(),
        Column.whole("MODE").wide(),
        Column.whole("CREATED").wide(),
        Column.whole("EXPIRES").wide(),
        Column.whole("PRIORITY").wide(),
        Column.whole("TAGS").wide(),
        Column.whole("METADATA").wide());
  }

  /// Adds a pin of the pinset.
  void row(Table list, JsonNode pin) {
    list.row(
        pin,
        pin.path("cid").asText(),
        pin.path("name").asText(),
        peers(pin),
        pin.path("mode").asText(),
        output.time(pin.path("timestamp").asText()),
        output.time(pin.path("expire_at").asText()),
        pin.path("priority").asText(),
        Json.joined(pin.path("tags")),
        metadata(pin));
  }

  /// Prints an owner's requests as a table.
  void requests(Stream<JsonNode> requests) {
    new JsonTable(output)
        .add(Column.whole("CID"), "cid")
        .add(Column.whole("STATUS"), "status")
        .add(Column.text("NAME", NAME_LEAST), "name")
        .add(Column.whole("REQUEST").wide(), "id")
        .add(Column.number("SIZE").wide(), request -> SizeText.of(request.path("size_bytes")))
        .add(
            Column.whole("CREATED").wide(),
            request -> output.time(request.path("created").asText()))
        .add(
            Column.whole("EXPIRES").wide(),
            request -> output.time(request.path("expire_at").asText("")))
        .add(Column.whole("PRIORITY").wide(), "priority")
        .add(Column.whole("TAGS").wide(), request -> Json.joined(request.path("tags")))
        .add(Column.whole("METADATA").wide(), request -> metadata(request))
        .print(requests);
  }

  /// Prints an owner's request with its status.
  void request(JsonNode request) {
    String cid = request.path("cid").asText();
    List<String> words = new ArrayList<>(List.of(cid, request.path("status").asText()));
    add(words, "name ", request.path("name").asText());
    add(words, "metadata ", metadata(request));
    labels(words, request);
    add(words, "expires ", output.time(request.path("expire_at").asText("")));
    add(words, "error ", request.path("error").asText());
    output.thing(request, cid, String.join("  ", words));
  }

  /// Prints an owner's request that has just been removed.
  void removed(JsonNode request) {
    String cid = request.path("cid").asText();
    output.thing(request, cid, cid + "  removed request " + request.path("id").asText());
  }

  /// Reports that an owner has no request for a CID.
  void unpinned(String cid) {
    output.thing(Json.object("cid", cid, "status", "unpinned"), cid, cid + "  is not pinned");
  }

  private static String peers(JsonNode pin) {
    int min = pin.path("replication_factor_min").asInt();
    int max = pin.path("replication_factor_max").asInt();
    return min < 0 ? "all" : min == max ? Integer.toString(min) : min + "-" + max;
  }

  /// Prints a pin that was just added, updated or removed.
  void pin(JsonNode pin) {
    String cid = pin.path("cid").asText();
    String peers = peers(pin);
    List<String> words = new ArrayList<>(List.of(cid));
    add(words, "", pin.path("mode").asText());
    add(
        words,
        "",
        peers.equals("all")
            ? "on all peers"
            : "on " + peers.replace("-", " to ") + (peers.equals("1") ? " peer" : " peers"));
    add(words, "name ", pin.path("name").asText());
    add(words, "metadata ", metadata(pin));
    labels(words, pin);
    add(words, "expires ", output.time(pin.path("expire_at").asText()));
    output.thing(pin, cid, String.join("  ", words));
  }

  private static void labels(List<String> words, JsonNode pin) {
    add(words, "tags ", Json.joined(pin.path("tags")));
    add(words, "priority ", pin.path("priority").asText());
    add(words, "class ", pin.path("class").asText());
    add(words, "tier ", pin.path("tier").asText());
    add(words, "", pin.path("waiting").asText());
  }

  private static void add(List<String> words, String what, String text) {
    if (!text.isEmpty()) {
      words.add(what + text);
    }
  }

  private static String metadata(JsonNode pin) {
    List<String> entries = new ArrayList<>();
    pin.path("metadata")
        .properties()
        .forEach(entry -> entries.add(entry.getKey() + "=" + entry.getValue().asText()));
    return String.join(", ", entries);
  }

  /// Prints the status of a pin on each peer.
  public void info(JsonNode info) {
    String cid = info.path("cid").asText();
    List<String> words = new ArrayList<>(List.of(cid));
    if (isUnknown(info)) {
      words.add("is not pinned");
    }
    add(words, "", info.path("name").asText());
    labels(words, info);
    output.thing(info, cid, String.join("  ", words));
    if (output.isText() && !isUnknown(info)) {
      for (Map.Entry<String, JsonNode> peer : info.path("peer_map").properties()) {
        output.line("    " + placement(peer.getKey(), peer.getValue()));
      }
    }
  }

  /// Whether the CID was never requested, in which case the server reports it as unpinned on every
  /// peer.
  static boolean isUnknown(JsonNode info) {
    for (JsonNode peer : info.path("peer_map")) {
      if (!peer.path("status").asText().equals("unpinned")) {
        return false;
      }
    }
    return info.path("created").asText().startsWith("0001-");
  }

  private String placement(String peer, JsonNode state) {
    String name = state.path("peername").asText();
    List<String> words = new ArrayList<>(List.of(name.isEmpty() ? peer : name));
    words.add(state.path("status").asText());
    words.add(output.time(state.path("timestamp").asText()));
    String error = state.path("error").asText();
    if (state.path("status").asText().equals("pinning") && !error.isEmpty()) {
      words.add(error);
    } else if (!error.isEmpty()) {
      String retry =
          state.has("next_retry")
              ? ", next retry " + output.time(state.path("next_retry").asText())
              : "";
      words.add(error + " (attempt " + state.path("attempt_count").asInt() + retry + ")");
    }
    return String.join("  ", words);
  }
}
