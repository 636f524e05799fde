package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SteadyClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Records the periods in which the writer's clock was behind its commit times, and rejects the
/// restore times that they make ambiguous. Commit times never decrease, so the commits of such a
/// period all have about the same time, whether the clock was ahead before it or wrong during it.
///
/// Not thread-safe.
public final class ClockSetbacks {

  private static final String FOLDER = "setbacks";
  private static final long TOLERANCE = SteadyClock.TOLERANCE.toMillis();

  /// A record covers this much of the future, so that it is rarely rewritten.
  private static final long RESERVED = Duration.ofMinutes(10).toMillis();

  /// The commits on both sides of a restore time. All times are in milliseconds since 1970.
  ///
  /// @param included the time of the last commit that the restore contains
  /// @param omitted the time of the first commit that it omits, or null if it omits nothing
  record Cut(long included, @Nullable Long omitted) {}

  /// While the clock ran from `from` to at most `to`, commits got the time `stamp`.
  private record Setback(long from, long to, long stamp) {
    String name() {
      return Names.of(FOLDER, from, to, stamp);
    }

    boolean obscures(long time, Cut cut) {
      Long omitted = cut.omitted();
      boolean omitsEarlierCommits = omitted != null && omitted >= from && cut.included() <= to;
      boolean includesLaterCommits =
          to < stamp
              && Math.abs(cut.included() - stamp) <= TOLERANCE
              && time - cut.included() > TOLERANCE;
      return omitsEarlierCommits || includesLaterCommits;
    }
  }

  private final Archive archive;
  private final InstantSource clock;
  private @Nullable Setback current;

  public ClockSetbacks(Archive archive, InstantSource clock) {
    this.archive = archive;
    this.clock = clock;
  }

  /// Compares the time of the latest commit with the clock. A writer calls it in every step.
  public void note(Instant latestCommit) {
    long stamp = latestCommit.toEpochMilli();
    long now = Math.max(0, clock.millis());
    Setback last = current;
    boolean continues =
        last != null && now >= last.from() && Math.abs(stamp - last.stamp()) <= TOLERANCE;
    if (stamp - now <= TOLERANCE || (last != null && continues && now <= last.to())) {
      return;
    }
    Setback replaced = continues ? last : null;
    Setback next =
        new Setback(
            replaced == null ? now : replaced.from(), Math.min(now + RESERVED, stamp), stamp);
    archive.put(next.name(), new byte[0]);
    current = next;
    if (replaced != null) {
      archive.delete(List.of(replaced.name()));
    }
  }

  private List<Setback> all() {
    return archive.list(FOLDER).keySet().stream()
        .flatMap(name -> Names.numbers(name, 3).stream())
        .map(numbers -> new Setback(numbers[0], numbers[1], numbers[2]))
        .toList();
  }

  /// Returns the names of the records that affect no restore point from a time on.
  List<String> before(Instant oldest) {
    return all().stream()
        .filter(setback -> setback.stamp() + TOLERANCE < oldest.toEpochMilli())
        .map(Setback::name)
        .toList();
  }

  /// Rejects a time whose state is unknown. The exact time of a commit always selects that commit.
  ///
  /// @throws ProblemException `backup_time_ambiguous`
  void requireUnambiguous(long time, Cut cut) {
    Long omitted = cut.omitted();
    if (time != cut.included()
        && ((omitted != null && omitted - clock.millis() > TOLERANCE)
            || all().stream().anyMatch(setback -> setback.obscures(time, cut)))) {
      Instant exact = Instant.ofEpochMilli(cut.included());
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.BACKUP_TIME_AMBIGUOUS,
                  "the restore time is ambiguous, because a wrong clock has dated the changes around"
                      + " it. Omit --to for the latest state, or select the last change that is"
                      + " dated before that time with --to "
                      + exact)
              .with("previous", exact));
    }
  }
}
