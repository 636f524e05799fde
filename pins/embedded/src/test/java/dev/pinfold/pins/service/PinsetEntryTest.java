package dev.pinfold.pins.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore.PinScan;
import dev.pinfold.pins.PinsetEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that pinset entries read directly from storage match those of decoded pins.
class PinsetEntryTest {

  private static final int PINS = 600;

  /// The last two have different orders in UTF-8 and UTF-16.
  private static final List<String> TEXTS =
      List.of("z", "", "a", "<\"\n", "é", "long".repeat(20), "\uFF5E", "😀");

  @Test
  void ofAnyPin(@TempDir Path directory) {
    try (Stage stage = new Stage(directory)) {
      stage.alive("a", "b", "c");
      Random random = new Random(1);
      Owner first = stage.owners.create("first", Quota.UNLIMITED);
      Owner second = stage.owners.create("second", Quota.UNLIMITED);
      stage.clock.advance(Duration.ofNanos(1_234_567));
      want(stage, first, PINS, random);
      want(stage, second, PINS / 10, random);
      for (int i = PINS / 20; i < PINS / 8; i++) {
        stage.service.release(first, Stage.cid(i));
      }

      int pins = 0;
      try (PinScan whole = stage.store.scan();
          PinScan entries = stage.store.scan()) {
        for (Pin pin = whole.next(); pin != null; pin = whole.next()) {
          PinsetEntry entry = Objects.requireNonNull(entries.nextEntry());
          assertEquals(shown(PinsetEntry.of(pin)), shown(entry));
          pins++;
        }
        assertNull(entries.nextEntry());
      }
      assertEquals(PINS, pins);
    }
  }

  private static void want(Stage stage, Owner owner, int pins, Random random) {
    List<Wish> wishes = new ArrayList<>();
    for (int i = 0; i < pins; i++) {
      wishes.add(Wish.of(Stage.cid(i), spec(random), true));
    }
    stage.service.want(owner, wishes).forEach(Outcome::orThrow);
  }

  private static PinSpec spec(Random random) {
    Map<String, String> metadata = new HashMap<>();
    for (int left = random.nextInt(4); left > 0; left--) {
      // So many keys that the schema takes the later ones for those of a map.
      metadata.put("k" + (random.nextInt(4) > 0 ? text(random) : random.nextInt()), text(random));
    }
    int min = random.nextInt(-1, 3);
    return PinSpec.DEFAULT.toBuilder()
        .name(text(random))
        .mode(random.nextInt(4) == 0 ? PinMode.DIRECT : PinMode.RECURSIVE)
        .replication(min, min <= 0 ? min : min + 1)
        .metadata(metadata)
        .tags(random.nextBoolean() ? List.of("t") : List.of())
        .expireAt(random.nextBoolean() ? Stage.START.plusNanos(86_400_000_000_001L) : null)
        .build();
  }

  private static String text(Random random) {
    return TEXTS.get(random.nextInt(TEXTS.size()));
  }

  private static List<Object> shown(PinsetEntry entry) {
    List<Object> shown =
        new ArrayList<>(
            List.of(
                entry.cid(),
                entry.isReleased(),
                entry.options().toBuilder().metadata(Map.of()).build(),
                entry.replicationMin(),
                entry.replicationMax(),
                entry.created(),
                entry.hasMetadata()));
    PinsetEntry.Texts texts =
        new PinsetEntry.Texts() {
          @Override
          public void key(String key) {
            shown.add(List.of(key));
          }

          @Override
          public void text(String text) {
            shown.add(text);
          }

          @Override
          public void text(byte[] utf8, int start, int length) {
            shown.add(new String(utf8, start, length, UTF_8));
          }
        };
    entry.metadata(texts);
    entry.allocations(texts);
    return shown;
  }
}
