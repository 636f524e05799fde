package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.reconcile.SweepTriggers;
import dev.pinfold.pins.records.AsText;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Marks a store as restored from a backup, and suspends unpins until the operator resumes them. A
/// restored store may lack later requests and may contain unpins that were later reversed, so an
/// unpin could remove the last copy of wanted content.
///
/// The mark also has the store's [Role], because the original may still be running.
///
/// Thread-safe.
public final class RestoreMark {

  /// The ID of the mark in [RecordKind#SERVER].
  public static final String ID = "restored";

  /// A restore.
  ///
  /// @param id tells one restore from another
  /// @param moment that was restored
  public record Restore(String id, Instant moment, boolean holdsUnpins) {}

  /// The relation of a restored store to the original. The names are stored.
  public enum Role {
    /// The store is in production. So is one that was never restored, or whose mark has no role.
    REPLACEMENT,
    /// The store sends no webhooks and runs no feeds until it is declared the replacement.
    COPY,
    /// A copy that cannot be declared the replacement, and writes no backup.
    TEST_COPY;

    /// Returns the name in records and in the admin API.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The stored mark.
  ///
  /// @param role null if a release before 1.0.0 has set the mark
  public record Stored(String id, @AsText Instant moment, boolean held, @Nullable Role role) {

    public Restore restore() {
      return new Restore(id, moment, held);
    }
  }

  public static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.SERVER, Stored.class);

  private final Registry registry;
  private volatile @Nullable Restore last;
  private volatile Role role = Role.REPLACEMENT;

  public RestoreMark(Registry registry) {
    this.registry = registry;
    reload();
  }

  /// Marks a store that does not serve yet as a [Role#COPY].
  public static void set(Registry registry, Instant moment) {
    set(registry, moment, Role.COPY);
  }

  /// Marks a store that does not serve yet. It deletes the upload URLs and sessions, because any of
  /// them may have been used or ended since.
  public static void set(Registry registry, Instant moment, Role role) {
    for (RecordKind kind : List.of(RecordKind.UPLOAD_URLS, RecordKind.SESSIONS)) {
      kind.forEach(registry, (id, _) -> kind.remove(registry, id));
    }
    Peers.withdrawConfirmations(registry, moment);
    SweepTriggers.requireDirectSweep(registry);
    TABLE.put(registry, ID, new Stored(UUID.randomUUID().toString(), moment, true, role));
  }

  /// Returns the id of the last restore, or null if there was none or an earlier release made it.
  /// Servers of that release may still share the store.
  static @Nullable String idIfCurrent(Registry registry) {
    Stored mark = TABLE.getOrDefault(registry, ID);
    return mark.role == null ? null : mark.id;
  }

  public Role role() {
    return role;
  }

  /// Returns whether webhooks and feeds are suspended.
  public boolean isCopy() {
    return role != Role.REPLACEMENT;
  }

  /// Declares that the store replaces the original.
  ///
  /// @return false if it was not a copy
  /// @throws ProblemException `test_copy_permanent`
  public synchronized boolean declareReplacement() {
    if (role == Role.TEST_COPY) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.TEST_COPY_PERMANENT,
              "a test copy cannot replace the original; restore again without --test-copy"));
    }
    boolean wasCopy = isCopy();
    if (wasCopy) {
      change(mark -> new Stored(mark.id, mark.moment, mark.held, Role.REPLACEMENT));
    }
    return wasCopy;
  }

  /// The last restore; null if there was none.
  public @Nullable Restore last() {
    return last;
  }

  public boolean holdsUnpins() {
    Restore now = last;
    return now != null && now.holdsUnpins;
  }

  /// Lets peers unpin.
  ///
  /// @return whether they could not before
  public synchronized boolean releaseUnpins() {
    Restore now = last;
    if (now == null || !now.holdsUnpins) {
      return false;
    }
    change(mark -> new Stored(mark.id, mark.moment, false, mark.role));
    return true;
  }

  /// Reads the changes of other servers on the same store: a step of [Housekeeping].
  public boolean step() {
    if (holdsUnpins() || role == Role.COPY) {
      reload();
    }
    return false;
  }

  private void change(UnaryOperator<Stored> edit) {
    TABLE.update(registry, ID, mark -> mark == null ? null : edit.apply(mark));
    reload();
  }

  /// Reads the mark from the store.
  public synchronized void reload() {
    Stored mark = TABLE.get(registry, ID);
    if (mark != null) {
      last = mark.restore();
      role = Objects.requireNonNullElse(mark.role, Role.REPLACEMENT);
    }
  }
}
