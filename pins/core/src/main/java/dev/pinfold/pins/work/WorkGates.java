package dev.pinfold.pins.work;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The ordered gates through which the work of one poll passes on its way to an agent. The first
/// gate with a verdict decides. Not thread-safe.
public final class WorkGates {

  /// The verdict of a gate that does not let work pass.
  ///
  /// @param error the failure to record instead of the work; null if the work only has to wait
  public record Verdict(@Nullable String error) {
    public static final Verdict WITHHOLD = new Verdict(null);
  }

  /// One condition for handing out work.
  public interface Gate {

    /// Returns null if the peer's work on a pin passes.
    @Nullable Verdict judge(Pin pin);

    /// Returns the time after which the work that this gate has withheld is worth reading again.
    default Duration retryDelay() {
      return Duration.ZERO;
    }

    /// Acts on the withheld work at the end of the poll.
    default void finish() {}
  }

  private final String peer;
  private final List<Gate> gates;
  private final Map<Cid, String> errors = new HashMap<>();

  public WorkGates(String peer, List<Gate> gates) {
    this.peer = peer;
    this.gates = gates;
  }

  /// Returns a gate that withholds the work on some pins.
  public static Gate withholding(Predicate<Pin> condition) {
    return pin -> condition.test(pin) ? Verdict.WITHHOLD : null;
  }

  /// Returns whether the work on a pin may be leased. It must still pass [#withoutFailed].
  public boolean admit(Pin pin) {
    for (Gate gate : gates) {
      Verdict verdict = gate.judge(pin);
      if (verdict != null) {
        String error = verdict.error();
        if (error != null) {
          errors.put(pin.cid(), error);
        }
        return error != null;
      }
    }
    return true;
  }

  /// Returns the leased work that the peer may start, and reports the failure of the rest.
  public List<Pin> withoutFailed(List<Pin> leased, Consumer<List<Command.Acknowledge>> report) {
    List<Pin> passed = new ArrayList<>(leased.size());
    List<Command.Acknowledge> failures = new ArrayList<>();
    for (Pin pin : leased) {
      String error = errors.get(pin.cid());
      if (error == null) {
        passed.add(pin);
      } else {
        long epoch = Objects.requireNonNull(pin.placements().get(peer)).epoch();
        failures.add(
            new Command.Acknowledge(pin.cid(), peer, epoch, Command.Observation.FAILED, error, 0));
      }
    }
    if (!failures.isEmpty()) {
      report.accept(failures);
    }
    return passed;
  }

  Duration retryDelay() {
    return gates.stream().map(Gate::retryDelay).max(Duration::compareTo).orElse(Duration.ZERO);
  }

  /// Ends the poll.
  public void finish() {
    gates.forEach(Gate::finish);
  }
}
