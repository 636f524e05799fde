package dev.pinfold.pins.move;

import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestIndex;
import org.jspecify.annotations.Nullable;

/// The active store: the one that serves requests before, during and after a move. A switch to the
/// other store blocks writes while it runs.
///
/// Thread-safe.
public final class Serving {

  /// Is notified after each write, also after one that failed and may have been applied. It must
  /// not block.
  public interface WriteListener {
    /// Reports a command on a pin.
    ///
    /// @param outcome null if the store threw an exception
    void applied(Command command, @Nullable Outcome outcome);

    /// Reports that a registry record was written or removed.
    void written(String kind, String id);
  }

  /// A switch between stores.
  ///
  /// @param left the store that served before
  /// @param next the store that has served since
  /// @param number the last change of `next` before it served
  public record Switch(PinStore left, PinStore next, long number) {}

  private final Gate gate = new Gate();
  private final PinStore pins = new ServingPinStore(this);
  private final Registry registry = new ServingRegistry(this);
  private volatile Backend backend;
  private volatile ReadCache cache = ReadCache.NONE;
  private volatile RequestIndex index = RequestIndex.NONE;
  private volatile @Nullable WriteListener writes;
  private volatile @Nullable Switch lastSwitch;
  private volatile Runnable switched = () -> {};

  public Serving(Backend backend) {
    this.backend = backend;
  }

  /// Pins of the store that serves, also after a switch.
  public PinStore pins() {
    return pins;
  }

  /// Registry of the store that serves, also after a switch.
  public Registry registry() {
    return registry;
  }

  /// Name of the store that serves.
  public String name() {
    return backend.name();
  }

  /// The store that serves now; a switch makes it another one.
  public Backend now() {
    return backend;
  }

  /// Returns the last switch in this process, or null. It is visible before [#now] changes.
  public @Nullable Switch lastSwitch() {
    return lastSwitch;
  }

  /// Lets an index answer lists, which must answer as the store would.
  public void use(RequestIndex exact) {
    index = exact;
  }

  /// Puts a cache in front of pins that are read to be shown, and tells it of each write.
  public void use(ReadCache front) {
    cache = front;
  }

  /// Calls the listener at each switch, while writes still wait.
  public void onSwitch(Runnable listener) {
    switched = listener;
  }

  public void onWrite(WriteListener listener) {
    writes = listener;
  }

  @Nullable WriteListener writes() {
    return writes;
  }

  ReadCache cache() {
    return cache;
  }

  RequestIndex index() {
    return index;
  }

  Gate gate() {
    return gate;
  }

  /// Switches while the gate is closed.
  ///
  /// @param number the last change of `next`
  void switchTo(Backend next, long number) {
    lastSwitch = new Switch(backend.pins(), next.pins(), number);
    serve(next);
  }

  /// Selects the store that serves, while there are no writes.
  void serve(Backend next) {
    backend = next;
    switched.run();
  }
}
