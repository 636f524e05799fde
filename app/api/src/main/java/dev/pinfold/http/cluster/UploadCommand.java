package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Cid;

/// The command with which the daemon stores an upload.
///
/// @param query the encoded options, without `timeout` and the options for pinning
/// @param pinned whether the roots are pinned
/// @param wrapped whether the files are wrapped in a directory
public record UploadCommand(Format format, String query, boolean pinned, boolean wrapped) {

  /// The content of the parts.
  public enum Format {
    FILES("add"),
    CARS("dag/import"),
    BLOCKS("block/put"),
    NODES("dag/put");

    final String command;

    Format(String command) {
      this.command = command;
    }
  }

  /// Parses a line of the daemon's response.
  Added read(String line) {
    byte[] bytes = line.getBytes(UTF_8);
    return switch (format) {
      case FILES -> Added.read(bytes);
      case CARS -> new Added("", null, null, null, line);
      case BLOCKS -> stored(Json.parse(bytes).asObject().required("Key"), line);
      case NODES ->
          stored(Json.parse(bytes).asObject().required("Cid").asObject().required("/"), line);
    };
  }

  private static Added stored(JsonValue cid, String line) {
    return new Added("", Cid.parse(cid.asText()), null, null, line);
  }

  /// Returns whether the command can pin as it stores. With some options, `add` prints a CID of
  /// version 0 as version 1, so it would pin a CID that the server does not know.
  boolean canPinItsRoots() {
    return format == Format.FILES
        && !query.contains("cid-base=")
        && !query.contains("upgrade-cidv0-in-output");
  }

  /// Returns whether an item is the wrapping directory or, without one, is at the top level.
  boolean isRoot(Added item) {
    return item.cid() != null && (wrapped ? item.name().isEmpty() : !item.name().contains("/"));
  }
}
