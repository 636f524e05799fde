package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.state.StateExport;
import dev.pinfold.pins.state.StateImport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Exports the full state of a store and imports it into an empty one.
class StateTest {

  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  private static final Allocator ON_AB = Samples.on("a", "b");
  private static final int CIDS = 60;

  @TempDir Path directory;
  private final SettableClock clock = new SettableClock(START);
  private final List<Database> opened = new ArrayList<>();

  private Backend store(String name) {
    Database database =
        Database.open(directory.resolve(name), DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
    opened.add(database);
    return new Backend(
        name,
        new DocumentPinStore(database, new PinRules(ContractSection.RETRIES), clock),
        new DocumentRegistry(database));
  }

  @AfterEach
  void close() {
    opened.forEach(Database::close);
  }

  /// Some hundred random commands of several owners.
  private void live(Backend store, Random random, int commands) {
    for (int i = 0; i < commands; i++) {
      clock.advance(Duration.ofMillis(1 + random.nextInt(5)));
      Cid cid = Samples.v1(random.nextInt(CIDS));
      switch (random.nextInt(5)) {
        case 0, 1, 2 -> {
          RequestId id = RequestId.of(clock.millis(), 1 + random.nextInt(3), i);
          Command want =
              new Command.Want(
                  cid,
                  id,
                  random.nextBoolean(),
                  Samples.some(1, 2).toBuilder()
                      .name("pin \ud83d\ude00 " + i)
                      .mode(random.nextInt(4) == 0 ? PinMode.DIRECT : PinMode.RECURSIVE)
                      .metadata(random.nextBoolean() ? Map.of("k", "v" + i, "", "\n") : Map.of())
                      .tags(random.nextBoolean() ? List.of("x", "y") : List.of())
                      .priority(Priority.values()[random.nextInt(4)])
                      .expireAt(
                          random.nextInt(3) == 0 ? clock.instant().plusNanos(1_234_567_891) : null)
                      .build(),
                  clock.instant(),
                  ON_AB,
                  null);
          store
              .pins()
              .apply(
                  random.nextInt(3) == 0
                      ? new Submission(
                          want, new Operation(id.owner(), "op" + i, new byte[] {1, 2}), true)
                      : Submission.of(want));
        }
        case 3 -> {
          Pin pin = store.pins().pin(cid);
          if (pin != null && !pin.requests().isEmpty()) {
            PinRequest request = store.pins().request(pin.requests().getFirst().id());
            store
                .pins()
                .apply(new Command.Release(cid, request.owner(), request.id(), ON_AB, null, null));
          }
        }
        default -> {
          Pin pin = store.pins().pin(cid);
          if (pin != null && pin.placements().containsKey("a")) {
            store
                .pins()
                .apply(
                    new Command.Acknowledge(
                        cid,
                        "a",
                        pin.placements().get("a").epoch(),
                        pin.placements().get("a").status().intent() == PinIntent.HELD
                            ? (random.nextInt(3) == 0 ? Observation.FAILED : Observation.PINNED)
                            : Observation.UNPINNED,
                        i % 3 == 0 ? "the replica is damaged" : "why \"not\"",
                        7,
                        ON_AB,
                        new Findings(Findings.Hashed.YES, i % 2 == 0, false)));
          }
        }
      }
    }
  }

  private static Map<Cid, PinImage> images(Backend store) {
    Map<Cid, PinImage> images = new HashMap<>();
    List<Pin> pins = store.pins().page(null, 1_000);
    store.pins().images(pins, 1_000).forEach(image -> images.put(image.cid(), image));
    assertEquals(store.pins().pinCount(), images.size());
    return images;
  }

  private byte[] export(Backend store, Runnable afterFirstLines) {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    int[] count = {0};
    StateExport.write(
        store,
        clock,
        line -> {
          lines.writeBytes(line);
          if (++count[0] == 10) {
            afterFirstLines.run();
          }
        });
    return lines.toByteArray();
  }

  private static StateImport.Restored restore(byte[] lines, Backend into) throws IOException {
    return StateImport.run(new ByteArrayInputStream(lines), into, _ -> {});
  }

  @Test
  void enrolledPeersKeepTheirTokensAndIds() throws IOException {
    SecureRandom random = new SecureRandom();
    String secret = Tokens.newSecret(random);
    Backend from = store("from");
    new Owners(from.registry(), clock, random).tokens().enroll("a", secret, Map.of());
    Backend into = store("into");

    restore(export(from, () -> {}), into);

    Tokens tokens = new Owners(into.registry(), clock, random).tokens();
    assertEquals("a", Objects.requireNonNull(tokens.authenticate(secret)).peer());
    assertThrows(
        ProblemException.class, () -> tokens.enroll("a", Tokens.newSecret(random), Map.of()));
  }

  @Test
  void anotherStoreIsAsTheFirstWas() throws IOException {
    Random random = new Random(1);
    Backend from = store("from");
    live(from, random, 300);
    byte[] alice =
        "{\"name\":\"alice\",\"quota\":{\"pins\":12345678901234}}".getBytes(StandardCharsets.UTF_8);
    from.registry().put("owners", "alice", alice);
    from.registry()
        .put("audit", "000", "{\"id\":\"000\",\"kind\":\"x\"}".getBytes(StandardCharsets.UTF_8));
    // The store is used while it is written.
    byte[] lines = export(from, () -> live(from, random, 200));
    Backend into = store("into");
    StateImport.Restored restored = restore(lines, into);
    assertEquals(from.pins().pinCount(), restored.pins());
    assertEquals(images(from), images(into));
    assertEquals(
        from.pins().operations(Instant.EPOCH, 1_000, null).operations(),
        into.pins().operations(Instant.EPOCH, 1_000, null).operations());
    assertEquals(
        new String(alice, StandardCharsets.UTF_8),
        new String(into.registry().get("owners", "alice"), StandardCharsets.UTF_8));
    assertEquals(1, into.registry().list("audit", "", 10).size());
    StateImport.requireWhole(into);
    Invariants.check(into.pins());
    // Life goes on there.
    live(into, random, 100);
    Invariants.check(into.pins());
  }

  @Test
  void aPartOfAStateIsNoStore() throws IOException {
    Backend from = store("from");
    live(from, new Random(2), 100);
    byte[] lines = export(from, () -> {});
    String text = new String(lines, StandardCharsets.UTF_8);
    byte[] half =
        text.substring(0, text.lastIndexOf('\n', text.length() * 2 / 3) + 1)
            .getBytes(StandardCharsets.UTF_8);
    Backend into = store("into");
    assertEquals("state_cut_off", code(() -> restore(half, into)));
    assertTrue(into.pins().pinCount() > 0);
    assertEquals("store_incomplete", code(() -> StateImport.requireWhole(into)));
    restore(lines, into);
    StateImport.requireWhole(into);
    assertEquals(images(from), images(into));
    assertEquals("target_not_empty", code(() -> restore(lines, into)));
    Backend other = store("other");
    assertEquals(
        "state_unreadable",
        code(() -> restore("{\"cid\":\"x\"}\n".getBytes(StandardCharsets.UTF_8), other)));
    assertEquals("state_unreadable", code(() -> restore(new byte[0], other)));
    assertEquals(
        "state_newer",
        code(
            () ->
                restore(
                    text.replaceFirst("\"format\":1", "\"format\":3")
                        .getBytes(StandardCharsets.UTF_8),
                    other)));
  }

  /// The file was written when format 1 was new. If this fails, the format has changed: give it
  /// another number, and keep reading this one.
  @Test
  void format1IsReadAndWritten() throws IOException {
    byte[] written;
    try (InputStream file = StateTest.class.getResourceAsStream("state-1.ndjson")) {
      written = Objects.requireNonNull(file).readAllBytes();
    }
    Backend store = store("store");
    restore(written, store);
    // The one record that a restore adds.
    assertTrue(new RestoreMark(store.registry()).holdsUnpins());
    store.registry().remove("server", "restored");
    assertEquals(kept(written), kept(export(store, () -> {})));
  }

  /// The lines between the first and the last.
  private static Set<String> kept(byte[] state) {
    List<String> lines = new String(state, StandardCharsets.UTF_8).lines().toList();
    return new TreeSet<>(lines.subList(1, lines.size() - 1));
  }

  private static String code(Executable refused) {
    return assertThrows(ProblemException.class, refused).problem().code();
  }
}
