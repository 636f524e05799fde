package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.ExportParts;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.background.FeedFollower;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.state.StateImport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Restores an export into a temporary embedded store, to verify it or to read single pins.
///
/// @param archive the archive, which the caller closes
public record ExportTrial(Archive archive) {

  private static final int PAGE = 500;
  private static final int SUSPECTS_MAX = 100_000;

  /// A larger backup is compared with its keyspace in one random range of at most this size.
  public static final long COMPARED_MAX = 100_000_000;

  private static final StoreOptions SMALL = new StoreOptions(64 << 20, 16 << 20);

  /// A change can be committed this long after the time that it records.
  private static final Duration MARGIN = Duration.ofMinutes(5);

  /// Restores an export into an empty directory.
  ///
  /// @param progress receives the number of lines read so far; may throw to cancel
  /// @return the open database, which the caller closes
  public Database restore(KeyspacePoint point, Path directory, LongConsumer progress)
      throws IOException {
    return restore(point, KeyRange.ALL, _ -> true, directory, progress);
  }

  private Database restore(
      KeyspacePoint point,
      KeyRange range,
      Predicate<Cid> inRange,
      Path directory,
      LongConsumer progress)
      throws IOException {
    point.export().requireRoom(directory, range.share());
    Database database =
        Database.open(directory, DatabaseOptions.DEFAULT.with(EngineOptions.DEFAULT.with(SMALL)));
    try (InputStream in = point.open(archive, new Share(range.index(), 1 << range.level()))) {
      StateImport.sample(in, backend(database), inRange, progress);
      return database;
    } catch (IOException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private Backend backend(Database database) {
    return new Backend(
        "embedded",
        new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC()),
        new DocumentRegistry(database));
  }

  /// Restores an export, checks the result, and deletes it.
  ///
  /// @param scratch a dedicated directory
  /// @param live the store to compare the result with, or null
  /// @return the number of restored pins
  /// @throws ProblemException `backup_damaged`, `backup_inconsistent`, `backup_no_room`
  public long run(
      KeyspacePoint point, Path scratch, @Nullable MovablePinStore live, LongConsumer progress)
      throws IOException {
    ExportParts parts = ExportParts.of(archive, point.export());
    int level = 0;
    while (live != null
        && parts != null
        && 1 << level < parts.plan().parts()
        && point.export().pins() >> level > COMPARED_MAX) {
      level++;
    }
    return run(
        point, KeyRange.of(ThreadLocalRandom.current().nextLong(), level), scratch, live, progress);
  }

  /// Verifies one range, which is [KeyRange#ALL] unless there is a live store.
  public long run(
      KeyspacePoint point,
      KeyRange range,
      Path scratch,
      @Nullable MovablePinStore live,
      LongConsumer progress)
      throws IOException {
    Disk.deleteTree(scratch);
    Disk.makeDirectories(scratch);
    Predicate<Cid> inRange = cid -> live == null || range.contains(live.keyOf(cid));
    try (Database database = restore(point, range, inRange, scratch, progress)) {
      Verification.check(database, _ -> stopIfInterrupted());
      MovablePinStore copy = backend(database).pins();
      if (live != null) {
        Export export = point.export();
        Instant included = point.complete();
        for (List<Pin> page = PinBatches.page(live, range, null, PAGE);
            !page.isEmpty();
            page = PinBatches.page(live, range, page.getLast().cid(), PAGE)) {
          compare(page, live, copy, included.minus(MARGIN));
        }
        findSurplus(live, copy, export.change(), included.minus(MARGIN));
      }
      return copy.pinCount();
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  private static void stopIfInterrupted() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException();
    }
  }

  /// Compares the pins that have not changed since the export, with all their requests.
  private static void compare(
      List<Pin> page, MovablePinStore live, MovablePinStore copy, Instant included) {
    List<@Nullable Pin> copies = copy.pins(page.stream().map(Pin::cid).toList());
    List<Pin> unchanged = new ArrayList<>();
    for (int i = 0; i < page.size(); i++) {
      Pin pin = page.get(i);
      Pin restored = copies.get(i);
      if (restored != null && restored.version() == pin.version()) {
        unchanged.add(pin);
      } else if (pin.updated().isBefore(included)) {
        throw differs(pin.cid() + (restored == null ? " is missing" : " has another version"));
      }
    }
    Set<PinImage> restored = Set.copyOf(copy.images(unchanged, 0));
    for (PinImage image : live.images(unchanged, 0)) {
      if (!restored.contains(image)) {
        throw differs(image.cid() + " differs from the keyspace");
      }
    }
  }

  /// Checks that each pin which exists only in the copy has changed since the export.
  private static void findSurplus(
      MovablePinStore live, MovablePinStore copy, long change, Instant included) {
    Set<Cid> suspects = new HashSet<>();
    for (List<Pin> page = PinBatches.page(copy, null, PAGE);
        !page.isEmpty();
        page = PinBatches.page(copy, page.getLast().cid(), PAGE)) {
      List<Cid> cids = page.stream().map(Pin::cid).toList();
      List<@Nullable Pin> pins = PinBatches.abridged(live, cids);
      for (int i = 0; i < cids.size(); i++) {
        if (pins.get(i) == null
            && live.events(cids.get(i), 1).stream()
                .allMatch(event -> event.at().isBefore(included))) {
          suspects.add(cids.get(i));
        }
      }
      if (suspects.size() >= SUSPECTS_MAX) {
        requireChanged(suspects, live, change, included);
      }
    }
    if (!suspects.isEmpty()) {
      requireChanged(suspects, live, change, included);
    }
  }

  /// Clears the suspects by the change feed, because events can be erased.
  private static void requireChanged(
      Set<Cid> suspects, MovablePinStore live, long after, Instant included) {
    live.awaitSettled();
    long end = live.lastChange();
    // If the backup is older than the feed, any of them may have been removed since.
    FeedFollower<Pin> feed =
        FeedFollower.withoutScan(live, KeyRange.ALL, after, suspects::clear, Clock.systemUTC());
    while (!suspects.isEmpty()) {
      long position = feed.number();
      feed.follow(changes ->
          changes.stream()
              .filter(change -> !change.at().isBefore(included))
              .forEach(change -> suspects.remove(change.cid())));
      if (!suspects.isEmpty() && (position >= end || feed.number() <= position)) {
        throw differs(suspects.iterator().next() + " is not in the keyspace");
      }
    }
  }

  private static ProblemException differs(String how) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CORRUPT,
            ErrorCodes.BACKUP_DAMAGED,
            "the backup is damaged: the pin " + how));
  }
}
