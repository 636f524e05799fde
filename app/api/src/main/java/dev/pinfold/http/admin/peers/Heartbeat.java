package dev.pinfold.http.admin.peers;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.service.DaemonMesh;
import dev.pinfold.pins.service.GarbageCollections.Outcome;
import dev.pinfold.pins.service.GarbageCollections.Told;
import dev.pinfold.pins.service.Peer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A parsed heartbeat. Unknown fields are ignored, so that agents may be newer than the server.
///
/// @param collection the last garbage collection that the agent started; null if there was none
record Heartbeat(Peer peer, HostReport host, @Nullable Told collection, Swarm swarm) {

  /// @param version the version of the neighbor list that the agent has
  /// @param connected the IPFS peer ids of the neighbors that its daemon is connected to
  /// @param isolated whether the daemon should be on the public network, and has no peer there
  record Swarm(String version, List<String> connected, boolean isolated) {}

  private static final int NAME_CHARS_MAX = 255;
  private static final int PEER_ID_CHARS_MAX = 128;
  private static final int VERSION_CHARS_MAX = 128;
  private static final int ERROR_CHARS_MAX = 1_000;
  private static final int ADDRESSES_MAX = 100;
  private static final int ADDRESS_CHARS_MAX = 1_024;
  private static final int TAGS_MAX = 64;
  private static final int TAG_CHARS_MAX = 255;
  private static final int COLLECTION_CHARS_MAX = 128;
  private static final int FREED_MAX = 1_000;
  private static final int CID_CHARS_MAX = 128;

  static Heartbeat read(String id, Members body, Instant now) {
    Members ipfs = Members.of(body.object().required("ipfs").asObject());
    ipfs.object().required("up");
    boolean up = ipfs.bool("up", false);
    String error = error(ipfs, "the IPFS daemon does not respond");
    Peer peer =
        new Peer(
            id,
            body.text("name", "", NAME_CHARS_MAX),
            ipfs.text("peer_id", "", PEER_ID_CHARS_MAX),
            addresses(ipfs.object()),
            up ? "" : error,
            ipfs.number("free_bytes", -1, -1, Long.MAX_VALUE),
            ipfs.number("repo_bytes", -1, -1, Long.MAX_VALUE),
            tags(body.object()),
            body.text("agent_version", "", VERSION_CHARS_MAX),
            now,
            now);
    String version = ipfs.text("version", "", Integer.MAX_VALUE);

    return new Heartbeat(
        peer,
        new HostReport(
            body.required("session", NAME_CHARS_MAX),
            version.substring(0, Math.min(VERSION_CHARS_MAX, version.length())),
            confirmation(body.object()),
            disk(body.object()),
            PoolJson.read(body.object())),
        collection(body.object()),
        swarm(body.object()));
  }

  /// Returns the error for an agent of protocol version 1 or 2. Such an agent does not sync its
  /// disk, so its replicas could justify an unpin and then be lost.
  static ProblemException outdatedAgent() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.AGENT_OUTDATED,
            "this agent is older than release 1.0.0; upgrade Pinfold on its host and restart the agent"));
  }

  private static HostReport.Progress confirmation(JsonObject body) {
    JsonValue value = body.optional("confirmation");
    if (value == null) {
      throw outdatedAgent();
    }
    Members fields = Members.of(value.asObject());
    return new HostReport.Progress(
        fields.number("generation", 0, 0, Long.MAX_VALUE),
        fields.number("id", 0, 0, Long.MAX_VALUE),
        fields.number("synced", 0, 0, Long.MAX_VALUE));
  }

  private static PeerSpace.@Nullable Disk disk(JsonObject body) {
    JsonValue value = body.optional("disk");
    if (value == null) {
      return null;
    }
    Members fields = Members.of(value.asObject());
    return new PeerSpace.Disk(
        fields.number("storage_max", 0, 0, Long.MAX_VALUE),
        fields.number("reserve_bytes", 0, 0, Long.MAX_VALUE),
        fields.bool("file_system", false),
        (int) fields.number("inodes_percent", 0, 0, 100),
        limited(fields.text("write_error", "", Integer.MAX_VALUE)));
  }

  private static Swarm swarm(JsonObject body) {
    JsonValue value = body.optional("swarm");
    if (value == null) {
      return new Swarm("", List.of(), false);
    }
    return new Swarm(
        Members.of(value.asObject()).text("version", "", VERSION_CHARS_MAX),
        value.asObject().required("connected").asTexts().stream()
            .filter(id -> id.length() <= PEER_ID_CHARS_MAX)
            .limit(DaemonMesh.NEIGHBORS_MAX)
            .toList(),
        Members.of(value.asObject()).bool("isolated", false));
  }

  private static String error(Members members, String otherwise) {
    String error = members.text("error", "", Integer.MAX_VALUE);
    return error.isEmpty() ? otherwise : limited(error);
  }

  private static String limited(String error) {
    return error.substring(0, Math.min(ERROR_CHARS_MAX, error.length()));
  }

  private static @Nullable Told collection(JsonObject body) {
    JsonValue value = body.optional("gc");
    if (value == null) {
      return null;
    }
    Members collection = Members.of(value.asObject());
    String id = collection.required("id", COLLECTION_CHARS_MAX);
    String state = collection.required("state", COLLECTION_CHARS_MAX);
    return switch (state) {
      case "running" -> new Told(id, null);
      case "done" -> new Told(id, outcome(collection, ""));
      case "failed" ->
          new Told(id, outcome(collection, error(collection, "the garbage collection failed")));
      default -> throw Members.invalid(value.place() + ".state", state, "running, done or failed");
    };
  }

  private static Outcome outcome(Members collection, String error) {
    JsonValue freed = collection.object().optional("freed");
    List<String> cids = freed == null ? List.of() : freed.asTexts();
    JsonValue containing = collection.object().optional("containing");
    return new Outcome(
        collection.number("removed", 0, 0, Long.MAX_VALUE),
        cids.stream().filter(cid -> cid.length() <= CID_CHARS_MAX).limit(FREED_MAX).toList(),
        containing == null ? Map.of() : containing.asTextMap(),
        error);
  }

  /// Keeps only the first addresses of a daemon that announces very many.
  private static List<String> addresses(JsonObject ipfs) {
    JsonValue addresses = ipfs.optional("addresses");
    if (addresses == null) {
      return List.of();
    }
    return addresses.asTexts().stream()
        .filter(address -> address.length() <= ADDRESS_CHARS_MAX)
        // Other agents receive these addresses, and JSON escapes would exceed their line limit.
        .filter(address -> address.chars().allMatch(c -> c >= ' ' && c <= '~'))
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /// Reads the optional field `tags`.
  static Map<String, String> tags(JsonObject body) {
    JsonValue value = body.optional("tags");
    if (value == null) {
      return Map.of();
    }
    Map<String, String> tags = value.asTextMap();
    if (tags.size() > TAGS_MAX) {
      throw Members.invalid(value.place(), tags.size() + " tags", "up to " + TAGS_MAX);
    }
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      int length = Math.max(tag.getKey().length(), tag.getValue().length());
      if (tag.getKey().isEmpty() || length > TAG_CHARS_MAX) {
        throw Members.invalid(
            value.place(), "a name or value of " + length, "1 to " + TAG_CHARS_MAX);
      }
    }
    return tags;
  }
}
