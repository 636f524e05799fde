package dev.pinfold.pins.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Marks a store as restored from a backup, and suspends unpins until the operator resumes them. A
/// restored store may lack later requests and may contain unpins that were later reversed, so an
/// unpin could remove the last copy of wanted content.
///
/// Thread-safe.
public final class RestoreMark {

  private static final String ID = "restored";
  private static final JsonMapper JSON = new JsonMapper();

  /// A restore.
  ///
  /// @param id tells one restore from another
  /// @param moment that was restored
  public record Restore(String id, Instant moment, boolean holdsUnpins) {}

  private final Registry registry;
  private volatile @Nullable Restore last;

  public RestoreMark(Registry registry) {
    this.registry = registry;
    this.last = read(registry);
  }

  /// Marks a store that does not serve yet.
  public static void set(Registry registry, Instant moment) {
    write(registry, new Restore(UUID.randomUUID().toString(), moment, true));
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
    Restore released = new Restore(now.id, now.moment, false);
    write(registry, released);
    last = released;
    return true;
  }

  /// Looks whether another node on the same store has released them: a step of [Housekeeping].
  public synchronized boolean step() {
    if (holdsUnpins()) {
      last = read(registry);
    }
    return false;
  }

  private static void write(Registry registry, Restore restore) {
    JsonNode json =
        JSON.createObjectNode()
            .put("id", restore.id)
            .put("moment", restore.moment.toString())
            .put("held", restore.holdsUnpins);
    RecordKind.SERVER.put(registry, ID, json.toString().getBytes(UTF_8));
  }

  private static @Nullable Restore read(Registry registry) {
    byte[] stored = RecordKind.SERVER.get(registry, ID);
    if (stored == null) {
      return null;
    }
    try {
      JsonNode json = JSON.readTree(stored);
      return new Restore(
          json.path("id").asText(),
          Instant.parse(json.path("moment").asText()),
          json.path("held").asBoolean());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
