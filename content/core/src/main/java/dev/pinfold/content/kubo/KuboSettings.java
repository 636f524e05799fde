package dev.pinfold.content.kubo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.LogText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Reads single keys of a daemon's configuration file. The whole file is never requested, because
/// it contains secrets.
public final class KuboSettings {

  /// Whether a datastore syncs each block that it writes.
  public enum BlockSync {
    ON,
    OFF,
    /// The blocks are not stored in flatfs.
    OTHER_DATASTORE,
    /// The daemon is on another host.
    NOT_READ
  }

  private final KuboRpc rpc;
  private final Duration timeout;

  KuboSettings(KuboRpc rpc, Duration timeout) {
    this.rpc = rpc;
    this.timeout = timeout;
  }

  /// Returns the scalar value of a key, or `fallback` if it is not set.
  public String get(String key, String fallback) {
    JsonNode value = read(key);
    return value.isValueNode() && !value.isNull() ? LogText.line(value.asText()) : fallback;
  }

  /// Returns the values of a key that is either a string or an array of strings.
  public List<String> list(String key) {
    JsonNode value = read(key);
    return (value.isTextual() ? Stream.of(value) : value.valueStream())
        .map(each -> LogText.line(each.asText()))
        .filter(text -> !text.isEmpty())
        .toList();
  }

  /// Returns the `sync` setting of flatfs. Kubo returns it only with the whole `Datastore.Spec`,
  /// which can contain the credentials of an object store, so it is not read over a network.
  public BlockSync blockSync() {
    return rpc.isLocal() ? blockSync(read("Datastore.Spec")) : BlockSync.NOT_READ;
  }

  private static BlockSync blockSync(JsonNode spec) {
    if (spec.path("type").asText().equals("flatfs")) {
      return spec.path("sync").asBoolean() ? BlockSync.ON : BlockSync.OFF;
    }
    return spec.valueStream()
        .map(KuboSettings::blockSync)
        .filter(sync -> sync != BlockSync.OTHER_DATASTORE)
        .findFirst()
        .orElse(BlockSync.OTHER_DATASTORE);
  }

  private JsonNode read(String key) {
    try {
      return rpc.object(RpcCall.of("config").arg(key), Deadline.in(timeout)).path("Value");
    } catch (ProblemException e) {
      // Kubo answers with an error for a key that the file omits.
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)
          && DaemonProblem.text(e).matches(".*(not found|key has no attribute|is not a map).*")) {
        return MissingNode.getInstance();
      }
      throw e;
    }
  }
}
