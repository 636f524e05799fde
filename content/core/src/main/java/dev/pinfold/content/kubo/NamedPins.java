package dev.pinfold.content.kubo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import java.util.function.Consumer;

/// The pins of a daemon that have one name. Kubo replaces the name when a CID is pinned again, so a
/// pin that the user has made or repeated is never among them. Thread-safe.
public final class NamedPins {
  private final KuboClient daemon;
  private final KuboRpc rpc;
  private final String name;

  NamedPins(KuboClient daemon, KuboRpc rpc, String name) {
    this.daemon = daemon;
    this.rpc = rpc;
    this.name = name;
  }

  /// A pin of the daemon.
  ///
  /// @param named whether the pin has this object's name
  public record Held(String cid, boolean recursive, boolean named) {}

  /// Streams all recursive and direct pins of the daemon, whatever their names.
  public void list(Consumer<Held> consumer) {
    for (boolean recursive : new boolean[] {true, false}) {
      Deadline deadline = Deadline.in(daemon.timeouts().call());
      rpc.lines(
          ls(recursive).with("stream", "true"),
          deadline,
          line -> {
            consumer.accept(
                new Held(
                    KuboClient.canonical(line.path("Cid").asText()), recursive, isNamed(line)));
            deadline.extend();
          });
    }
  }

  private static RpcCall ls(boolean recursive) {
    return RpcCall.of("pin/ls")
        .with("type", recursive ? "recursive" : "direct")
        .with("names", "true");
  }

  private boolean isNamed(JsonNode pin) {
    return pin.path("Name").asText().equals(name);
  }

  /// Pins a CID under the name, unless it has a pin. Returns whether it made the pin.
  public boolean pin(String cid, boolean recursive) {
    if (daemon.holds(cid, false)) {
      return false;
    }
    daemon.pinAdd(RpcCall.once("pin/add").with("name", name), cid, recursive, _ -> {});
    return true;
  }

  /// Removes a pin if it still has the name. Returns whether it removed the pin.
  public boolean unpin(Held pin) {
    JsonNode keys;
    try {
      keys =
          rpc.object(ls(pin.recursive()).arg(pin.cid()), Deadline.in(daemon.timeouts().call()))
              .path("Keys");
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.NOT_PINNED)) {
        return false;
      }
      throw e;
    }
    return keys.valueStream().anyMatch(this::isNamed) && daemon.pinRm(pin.cid());
  }
}
