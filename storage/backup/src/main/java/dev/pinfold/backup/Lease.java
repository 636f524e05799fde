package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The right to write to an archive, which ends by itself.
///
/// Each grant and each renewal is an object with the next number, put if it is absent: so of two
/// who want it one gets it. The greatest number counts. A lease has ended when its time is over, or
/// when it was seen not to be renewed for its length, as the clock of its holder may be ahead.
///
/// For one thread.
public final class Lease {

  private static final String FOLDER = "lease";

  /// @param until in milliseconds since 1970
  /// @param length in milliseconds
  /// @param process tells one start of a holder from the next
  private record Grant(long number, long until, long length, String process, String holder) {}

  private final Archive archive;
  private final String holder;
  private final String process = UUID.randomUUID().toString();
  private final long length;
  private final InstantSource clock;

  /// The last grant of this process; null if it never had one.
  private @Nullable Grant own;

  private @Nullable Grant seen;
  private long seenAt;

  /// @param holder who wants it; the same after a restart, which then need not wait
  Lease(Archive archive, String holder, Duration length, InstantSource clock) {
    this.archive = archive;
    this.holder = holder;
    this.length = length.toMillis();
    this.clock = clock;
  }

  /// Waits until the lease of a writer that is gone has ended.
  ///
  /// @throws ProblemException `backup_in_use` if the writer is there, and renews it
  public static void awaitEnd(Archive archive) throws InterruptedException {
    Lease watch = new Lease(archive, "", Duration.ZERO, InstantSource.system());
    Grant first = watch.read(watch.numbers());
    for (Grant now = first;
        now != null && watch.isInForce(now);
        now = watch.read(watch.numbers())) {
      if (!now.equals(first)) {
        throw watch.inUse(now.holder);
      }
      Thread.sleep(Math.clamp(now.length / 30, 50, 1_000));
    }
  }

  /// Whether more than half of it is left.
  boolean isFresh() {
    return own != null && Math.abs(own.until - length - clock.millis()) < length / 2;
  }

  /// Takes it, or renews it.
  ///
  /// @param beforeTaking runs where it was not this process's all the time
  /// @throws ProblemException `backup_in_use`
  void take(Runnable beforeTaking) {
    List<Long> numbers = numbers();
    Grant last = read(numbers);
    if (last == null || !last.process.equals(process)) {
      beforeTaking.run();
      if (last != null && isInForce(last) && !(own == null && last.holder.equals(holder))) {
        throw inUse(last.holder);
      }
    }
    Grant next =
        new Grant(
            last == null ? 1 : last.number + 1, clock.millis() + length, length, process, holder);
    if (!archive.putIfAbsent(Names.of(FOLDER, next.number), text(next))) {
      throw inUse("it came at the same moment");
    }
    own = next;
    archive.delete(numbers.stream().map(number -> Names.of(FOLDER, number)).toList());
  }

  /// The number of the last grant.
  long number() {
    return Objects.requireNonNull(own).number;
  }

  /// Ends it early, so that the next writer need not wait.
  void release() {
    if (own != null && clock.millis() < own.until) {
      own = new Grant(own.number, 0, length, process, holder);
      archive.put(Names.of(FOLDER, own.number), text(own));
    }
  }

  private static byte[] text(Grant grant) {
    return (grant.until + " " + grant.length + " " + grant.process + " " + grant.holder)
        .getBytes(UTF_8);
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
          number, Long.parseLong(words[0]), Long.parseLong(words[1]), words[2], words[3]);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      // Renewed since it was listed, or damaged: it ends if it stays as it is.
      return new Grant(number, Long.MAX_VALUE, Math.max(length, 1_000), "", "unknown");
    }
  }

  private boolean isInForce(Grant grant) {
    long now = clock.millis();
    if (!grant.equals(seen) || now < seenAt) {
      seen = grant;
      seenAt = now;
    }
    return now < grant.until && now - seenAt < grant.length;
  }

  private ProblemException inUse(String other) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.BUSY,
            "backup_in_use",
            "another server writes to "
                + archive.location()
                + " ("
                + other
                + "); if it is gone, its lease ends by itself"));
  }
}
