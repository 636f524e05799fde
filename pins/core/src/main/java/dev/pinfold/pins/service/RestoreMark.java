package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.reconcile.SweepTriggers;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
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

  private static final JsonMapper JSON = new JsonMapper();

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
    RecordKind.SERVER.put(
        registry,
        ID,
        RecordJson.write(
            JSON.createObjectNode()
                .put("id", UUID.randomUUID().toString())
                .put("moment", moment.toString())
                .put("held", true)
                .put("role", role.word())));
  }

  /// Returns the id of the last restore, or null if there was none or an earlier release made it.
  /// Servers of that release may still share the store.
  static @Nullable String idIfCurrent(Registry registry) {
    byte[] stored = RecordKind.SERVER.get(registry, ID);
    JsonNode mark = stored == null ? JSON.missingNode() : RecordJson.read(stored);
    return mark.has("role") ? mark.path("id").asText() : null;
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
      change(mark -> mark.put("role", Role.REPLACEMENT.word()));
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
    change(mark -> mark.put("held", false));
    return true;
  }

  /// Reads the changes of other servers on the same store: a step of [Housekeeping].
  public boolean step() {
    if (holdsUnpins() || role == Role.COPY) {
      reload();
    }
    return false;
  }

  private void change(UnaryOperator<ObjectNode> edit) {
    RecordKind.SERVER.update(
        registry,
        ID,
        json -> json == null ? null : RecordJson.write(edit.apply(RecordJson.read(json))));
    reload();
  }

  /// Returns the restore that a stored mark describes.
  public static Restore decode(JsonNode mark) {
    return new Restore(
        mark.path("id").asText(),
        Instant.parse(mark.path("moment").asText()),
        mark.path("held").asBoolean());
  }

  /// Reads the mark from the store.
  public synchronized void reload() {
    byte[] stored = RecordKind.SERVER.get(registry, ID);
    if (stored != null) {
      JsonNode json = RecordJson.read(stored);
      last = decode(json);
      role =
          Role.valueOf(json.path("role").asText(Role.REPLACEMENT.word()).toUpperCase(Locale.ROOT));
    }
  }
}
