package dev.pinfold.pins.jobs;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.records.AsText;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The progress of an [Order]. The component names are part of the stored format.
///
/// @param id the job's id; ids sort by start time
/// @param total the number of matching pins when the job started
/// @param exact false if counting stopped before `total` was complete
/// @param restore the id of the store's last restore when the job started, or an empty string
/// @param updated when the job last changed
/// @param runner the server that has last changed the job
/// @param reason why the job failed or the server stopped it, or null
public record Job(
    String id,
    Action action,
    Origin origin,
    long total,
    boolean exact,
    @AsText Instant begun,
    String restore,
    State state,
    Progress progress,
    @AsText Instant updated,
    String runner,
    @Nullable String reason) {

  /// Who asked for a job.
  ///
  /// @param owner the number of the owner who did; 0 for an operator
  /// @param filter that chose its pins, for people; may be empty
  public record Origin(String caller, int owner, String filter) {}

  /// Whether a job goes on. The names are stored.
  public enum State {
    RUNNING,
    DONE,
    STOPPED,
    FAILED;

    /// Returns the name in stored records.
    @JsonValue
    String stored() {
      return name();
    }

    /// Its name on the wire.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// What is done.
  ///
  /// @param skipped pins that were gone, there already, or newer than the count
  /// @param refusals the first few rejected pins, and the first few [skipped][Refusal#isSkip] ones
  /// @param cursor where the next page begins; null for the first, and after the last
  public record Progress(
      long done, long skipped, long refused, List<Refusal> refusals, @Nullable String cursor) {
    static final Progress NONE = new Progress(0, 0, 0, List.of(), null);

    long seen() {
      return done + skipped + refused;
    }
  }

  /// A pin that was left as it is.
  public record Refusal(Cid cid, String code, String message) {

    private static final Set<String> SKIPS =
        Set.of(ErrorCodes.NOT_PINNED, ErrorCodes.PINNED_ALREADY, ErrorCodes.SELECTION_CHANGED);

    /// Returns whether the pin needed no change, or was not among the confirmed ones.
    @JsonIgnore
    public boolean isSkip() {
      return SKIPS.contains(code);
    }
  }

  /// Describes the result for the audit log.
  String outcome() {
    String reasons =
        Stream.concat(Stream.ofNullable(reason), progress.refusals().stream().map(Refusal::message))
            .distinct()
            .map(text -> "; " + text)
            .collect(Collectors.joining());
    return "%s: %s %s: %s done, %s skipped, %s rejected%s"
        .formatted(
            id,
            action.word(),
            state.word(),
            progress.done(),
            progress.skipped(),
            progress.refused(),
            reasons);
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  Job with(Progress further, String by, Instant now) {
    return new Job(
        id, action, origin, total, exact, begun, restore, state, further, now, by, reason);
  }

  /// The job at its end; as it is if it has ended before.
  Job ended(State how, @Nullable String why, Instant now) {
    return isRunning()
        ? new Job(id, action, origin, total, exact, begun, restore, how, progress, now, runner, why)
        : this;
  }
}
