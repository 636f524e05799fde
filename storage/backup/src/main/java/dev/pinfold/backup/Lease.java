package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The exclusive, expiring permission to write to an archive.
///
/// Each grant and renewal creates an object with the next number by a conditional write, so only
/// one of two competing writers succeeds. The highest number is the current grant. A lease expires
/// at its end time. Because the holder's clock may be ahead, it also expires when it has been
/// observed without renewal for its full length.
///
/// Amazon S3 bills a renewal as 25 reads, so an idle writer gets a *standing* grant, which is much
/// longer, and only reads it as often as it would renew. A competitor shortens that grant to the
/// normal length. A running holder then renews it in time, and a stopped one loses it.
///
/// Not thread-safe.
public final class Lease {

  private static final String FOLDER = "lease";

  /// The length of a standing grant, relative to the normal one.
  private static final int STANDING_FACTOR = 40;

  /// Follows the process of a standing grant, so that release 1.0.0 reads it as a long grant.
  private static final String STANDING = "+";

  /// @param until the end time in milliseconds since 1970
  /// @param length the duration in milliseconds
  /// @param process distinguishes one run of a holder from the next
  record Grant(
      long number, long until, long length, String process, boolean standing, String holder) {
    /// Returns whether a holder has renewed, acquired or released the lease since another grant.
    boolean supersedes(Grant earlier) {
      return number != earlier.number || (until == 0 && earlier.until != 0);
    }

    Grant shortened(long now) {
      long normal = length / STANDING_FACTOR;
      return new Grant(number, now + normal, normal, process, false, holder);
    }
  }

  private final Archive archive;
  private final String holder;
  private final String process = UUID.randomUUID().toString();
  private final long length;
  private final InstantSource clock;

  /// This process's last grant, or null if it never had one.
  private @Nullable Grant own;

  /// The time before the last request that confirmed [#own].
  private long confirmedAt;

  /// The bytes that had been uploaded when [#own] was granted.
  private long uploaded;

  private @Nullable Grant seen;
  private long seenAt;

  /// @param holder the writer's name; it is the same after a restart, which then need not wait
  Lease(Archive archive, String holder, Duration length, InstantSource clock) {
    this.archive = archive;
    this.holder = holder;
    this.length = length.toMillis();
    this.clock = clock;
  }

  /// Waits until the lease of a stopped writer has expired.
  ///
  /// @throws ProblemException `backup_in_use` if the writer is running and renews the lease
  public static void awaitEnd(Archive archive) throws InterruptedException {
    Lease watch = new Lease(archive, "", Duration.ZERO, InstantSource.system());
    Grant first = watch.read(watch.numbers());
    for (Grant now = first; now != null && watch.contest(now); now = watch.read(watch.numbers())) {
      if (now.supersedes(Objects.requireNonNull(first))) {
        throw watch.inUse(now.holder);
      }
      Thread.sleep(Math.clamp(now.length / 30, 50, 1_000));
    }
  }

  /// Shortens a standing grant to the normal length. Any thread or process may do so.
  public static void shorten(Archive archive, InstantSource clock) {
    Lease watch = new Lease(archive, "", Duration.ZERO, clock);
    Grant grant = watch.current();
    if (grant != null) {
      boolean _ = watch.contest(grant);
    }
  }

  /// Acquires the lease or keeps it, with as few requests as possible. See [#take].
  boolean keep(Runnable beforeTaking) {
    long now = clock.millis();
    Grant held = own;
    if (held == null || held.until == 0) {
      return take(beforeTaking, false);
    }
    if (Math.abs(now - confirmedAt) < length / 2) {
      return true;
    }
    if (held.standing
        && Math.abs(held.until - held.length - now) < held.length / 2
        && Arrays.equals(text(held), archive.intact(Names.of(FOLDER, held.number)))) {
      confirmedAt = now;
      return true;
    }
    return take(
        beforeTaking,
        archive.traffic().bytesWritten() == uploaded && archive.allowsStandingLeases());
  }

  /// Acquires or renews the lease.
  ///
  /// @param beforeTaking runs first unless this process has held the lease without interruption
  /// @return false if the archive's last grant was not the last one of this process
  /// @throws ProblemException `backup_in_use`
  boolean take(Runnable beforeTaking) {
    return take(beforeTaking, false);
  }

  private boolean take(Runnable beforeTaking, boolean standing) {
    List<Long> numbers = numbers();
    Grant last = read(numbers);
    boolean continuous = own == null || own.equals(last);
    if (last == null || !last.process.equals(process)) {
      beforeTaking.run();
      if (last != null && !(own == null && last.holder.equals(holder)) && contest(last)) {
        throw inUse(last.holder);
      }
    }
    long now = clock.millis();
    long granted = standing ? length * STANDING_FACTOR : length;
    Grant next =
        new Grant(
            last == null ? 1 : last.number + 1, now + granted, granted, process, standing, holder);
    // A store rejects the repetition of an upload whose response was lost, so read the grant.
    if (!archive.putIfAbsent(Names.of(FOLDER, next.number), text(next))
        && !next.equals(current())) {
      throw inUse("it acquired the lease at the same time");
    }
    own = next;
    confirmedAt = now;
    uploaded = archive.traffic().bytesWritten();
    archive.delete(numbers.stream().map(number -> Names.of(FOLDER, number)).toList());
    return continuous;
  }

  /// Throws `backup_in_use` if another holder's lease is in force.
  void requireNoOtherHolder() {
    Grant last = current();
    if (last != null && !last.holder.equals(holder) && contest(last)) {
      throw inUse(last.holder);
    }
  }

  /// Reads the last grant of any holder, or returns null if there is none.
  @Nullable Grant current() {
    return read(numbers());
  }

  /// Returns the number of this process's last grant.
  long number() {
    return Objects.requireNonNull(own).number;
  }

  /// Ends the lease early, so that the next writer need not wait.
  void release() {
    if (own != null && clock.millis() < own.until) {
      own = new Grant(own.number, 0, length, process, false, holder);
      archive.put(Names.of(FOLDER, own.number), text(own));
    }
  }

  private static byte[] text(Grant grant) {
    String process = grant.process + (grant.standing ? STANDING : "");
    return (grant.until + " " + grant.length + " " + process + " " + grant.holder).getBytes(UTF_8);
  }

  private List<Long> numbers() {
    return archive.list(FOLDER).keySet().stream()
        .flatMap(name -> Names.numbers(name, 1).stream())
        .map(numbers -> numbers[0])
        .sorted()
        .toList();
  }

  private @Nullable Grant read(List<Long> numbers) {
    if (numbers.isEmpty()) {
      return null;
    }
    long number = numbers.getLast();
    try {
      String[] words = new String(archive.require(Names.of(FOLDER, number)), UTF_8).split(" ", 4);
      return new Grant(
          number,
          Long.parseLong(words[0]),
          Long.parseLong(words[1]),
          words[2].replace(STANDING, ""),
          words[2].endsWith(STANDING),
          words[3]);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      // The grant was renewed after the listing, or is damaged. It expires if it does not change.
      return new Grant(number, Long.MAX_VALUE, Math.max(length, 1_000), "", false, "unknown");
    }
  }

  /// Returns whether another process's grant is in force, and shortens it if it is a standing one.
  private boolean contest(Grant grant) {
    long now = clock.millis();
    if (!grant.equals(seen) || now < seenAt) {
      seen = grant;
      seenAt = now;
    }
    boolean inForce = now < grant.until && now - seenAt < grant.length;
    if (inForce && grant.standing) {
      seen = grant.shortened(now);
      seenAt = now;
      archive.put(Names.of(FOLDER, grant.number), text(seen));
    }
    return inForce;
  }

  private ProblemException inUse(String other) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.BUSY,
            ErrorCodes.BACKUP_IN_USE,
            "another server is writing to "
                + archive.location()
                + " ("
                + other
                + "); if it has stopped, its lease will expire"));
  }
}
