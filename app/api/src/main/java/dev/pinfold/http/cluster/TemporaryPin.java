package dev.pinfold.http.cluster;

import dev.pinfold.content.blocks.GuardNode;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.model.Cid;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The temporary pin of an uploaded root, which never replaces or removes a manual pin.
///
/// Kubo has one pin per CID, and replaces its name when the CID is pinned again. Only a pin that
/// still has the temporary name is therefore removed. A recursive pin would replace a direct one,
/// so a [guard][GuardNode] protects a root that has a direct pin.
record TemporaryPin(KuboClient daemon, Cid root) {
  private static final String NAME = GuardNode.UPLOAD_PIN_NAME;

  /// The options with which `add` creates the temporary pins, if they [replace none][#isFree].
  static final String ADD_OPTIONS = "pin=true&pin-name=" + NAME;

  /// Returns whether the root has no pin, apart from a temporary one.
  boolean isFree() {
    String name = daemon.content().pinName(root.toString());
    return name == null ? !daemon.holds(root.toString(), PinKind.DIRECT) : name.startsWith(NAME);
  }

  /// Protects the local content, unless the root has a recursive pin.
  ///
  /// @param managed whether the daemon's agent manages the pin of this root
  /// @param wanted false cancels the call
  void add(BooleanSupplier managed, BooleanSupplier wanted) {
    String cid = root.toString();
    if (daemon.holds(cid, true)) {
      return;
    }
    String guard = guard();
    if (guard == null || !daemon.holds(cid, PinKind.DIRECT) || managed.getAsBoolean()) {
      daemon.content(wanted).pinLocal(cid, NAME);
    } else if (!daemon.holds(guard, true)) {
      daemon.content(wanted).pinLocal(guard, NAME);
    }
  }

  /// Removes the temporary pin, if there is one.
  void remove() {
    if (hasGuard()) {
      removeGuard();
    }
    String name = daemon.content().pinName(root.toString());
    if (name != null && name.startsWith(NAME)) {
      daemon.pinRm(root.toString());
    }
  }

  /// Leaves the pin to the daemon's agent, which knows only pins on the root itself.
  void handOver() {
    if (hasGuard()) {
      add(() -> true, () -> true);
      removeGuard();
    }
  }

  private boolean hasGuard() {
    String guard = guard();
    return guard != null && daemon.holds(guard, true);
  }

  private void removeGuard() {
    daemon.pinRm(String.valueOf(guard()));
  }

  /// Returns null for a CID of over 100 bytes.
  private @Nullable String guard() {
    return GuardNode.inline(List.of(root), "upload");
  }
}
