package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.hosts.HostState;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.records.RecordJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encodes a peer, its [HostState] and the start of its outage as a JSON registry record.
final class PeerRecord {

  static final String SESSION = "session";

  private static final String DISK = "disk";
  private static final String HOST = "host";
  private static final String POOL = "pool";
  private static final String DOWN_SINCE = "daemon_down_since";
  private static final JsonMapper JSON = new JsonMapper();

  private PeerRecord() {}

  /// @param downSince when the outage of the peer's daemon began; null if the daemon is up
  static byte[] encode(
      Peer peer,
      HostState host,
      @Nullable Instant downSince,
      PeerSpace.@Nullable Disk disk,
      @Nullable PoolReport pool) {
    ObjectNode json =
        JSON.createObjectNode()
            .put("name", peer.name())
            .put(SESSION, host.session())
            .put("ipfs_id", peer.ipfsId())
            .put("error", peer.error())
            .put("free_bytes", peer.freeBytes())
            .put("repo_bytes", peer.repoBytes())
            .put("version", peer.version())
            .put("seen", peer.seen().toEpochMilli())
            .put("joined", peer.joined().toEpochMilli());
    if (downSince != null) {
      json.put(DOWN_SINCE, downSince.toEpochMilli());
    }
    ObjectNode state =
        json.putObject(HOST)
            .put("generation", host.generation())
            // Release 1.0.0 restarts the confirmation if this field is absent.
            .put("measures", true)
            .put("daemon_id", host.daemon().id())
            .put("daemon_version", host.daemon().version())
            .put("daemon_claimed", host.daemon().claimed().toEpochMilli())
            .put("daemon_shared", host.daemon().shared())
            .put("since", host.since().toEpochMilli())
            .put("counted", host.counted())
            .put("synced", host.synced().toEpochMilli());
    ObjectNode details = json.putObject(DISK);
    if (disk != null) {
      details
          .put("storage_max", disk.storageMax())
          .put("reserve_bytes", disk.reserveBytes())
          .put("file_system", disk.fileSystem())
          .put("inodes_percent", disk.inodesPercent())
          .put("write_error", disk.writeError());
    }
    if (pool != null) {
      pool.encode(json.putObject(POOL));
    }
    Instant confirmed = host.confirmed();
    if (confirmed != null) {
      state.put("confirmed", confirmed.toEpochMilli());
    }
    peer.ipfsAddresses().forEach(json.putArray("ipfs_addresses")::add);
    ObjectNode tags = json.putObject("tags");
    peer.tags().forEach(tags::put);
    try {
      return JSON.writeValueAsBytes(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the state of a peer's host. No replica is confirmed in a record without one, or in
  /// that of an agent from before release 1.0.0.
  static HostState host(Peer peer, byte[] json) {
    JsonNode record = RecordJson.read(json);
    JsonNode host = record.path(HOST);
    long generation = host.path("generation").asLong(HostState.NO_GENERATION);
    return new HostState(
        record.path(SESSION).asText(),
        generation,
        new HostState.Daemon(
            host.path("daemon_id").asText(peer.ipfsId()),
            host.path("daemon_version").asText(),
            time(host, "daemon_claimed", peer.joined()),
            host.path("daemon_shared").asBoolean()),
        time(host, "since", peer.seen()),
        host.path("counted").asBoolean(true),
        host.has("confirmed") && generation != HostState.NO_GENERATION
            ? Instant.ofEpochMilli(host.path("confirmed").asLong())
            : null,
        time(host, "synced", peer.seen().minus(HostState.WRITEBACK)));
  }

  static PeerSpace.@Nullable Disk disk(byte[] json) {
    JsonNode disk = RecordJson.read(json).path(DISK);
    return disk.isEmpty()
        ? null
        : new PeerSpace.Disk(
            disk.path("storage_max").asLong(),
            disk.path("reserve_bytes").asLong(),
            disk.path("file_system").asBoolean(),
            disk.path("inodes_percent").asInt(),
            disk.path("write_error").asText());
  }

  static @Nullable PoolReport pool(byte[] json) {
    return PoolReport.decode(RecordJson.read(json).path(POOL));
  }

  /// Returns whether the record was written by a version that counts no bytes per peer.
  static boolean predatesByteCounters(byte[] json) {
    return !RecordJson.read(json).has(DISK);
  }

  static Instant time(JsonNode json, String field, Instant otherwise) {
    return Instant.ofEpochMilli(json.path(field).asLong(otherwise.toEpochMilli()));
  }

  static String session(byte[] json) {
    try {
      return JSON.readTree(json).path(SESSION).asText();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns when the daemon's outage began. For a record without that field, returns the time of
  /// the last heartbeat.
  static Instant downSince(byte[] json) {
    try {
      JsonNode node = JSON.readTree(json);
      return Instant.ofEpochMilli(node.path(node.has(DOWN_SINCE) ? DOWN_SINCE : "seen").asLong());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Peer decode(String id, byte[] json) {
    try {
      JsonNode node = JSON.readTree(json);
      List<String> addresses = new ArrayList<>();
      node.path("ipfs_addresses").forEach(address -> addresses.add(address.asText()));
      Map<String, String> tags = new HashMap<>();
      node.path("tags")
          .properties()
          .forEach(tag -> tags.put(tag.getKey(), tag.getValue().asText()));
      return new Peer(
          id,
          node.path("name").asText(),
          node.path("ipfs_id").asText(),
          addresses,
          node.path("error").asText(),
          node.path("free_bytes").asLong(),
          node.path("repo_bytes").asLong(),
          tags,
          node.path("version").asText(),
          Instant.ofEpochMilli(node.path("seen").asLong()),
          Instant.ofEpochMilli(node.path("joined").asLong()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
