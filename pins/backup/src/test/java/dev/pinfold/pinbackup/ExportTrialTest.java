package dev.pinfold.pinbackup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.ExportWriter;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Evidence;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.state.StateExport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A test restore accepts later changes, and detects an export that has lost or altered a pin.
@Tag("backups")
class ExportTrialTest {

  @TempDir Path directory;

  private Database database;
  private Backend live;
  private Archive archive;

  @BeforeEach
  void open() {
    database = Database.open(directory.resolve("live"));
    PinRules rules = new PinRules(RetryPolicy.DEFAULT);
    live =
        new Backend(
            "embedded",
            new DocumentPinStore(database, rules, Clock.systemUTC()),
            new DocumentRegistry(database));
    archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null);
    want(1, "first");
  }

  @AfterEach
  void close() {
    database.close();
  }

  private void want(int number, String name) {
    Cid cid = Cid.v1(Cid.RAW, Multihash.of(Multihash.IDENTITY, new byte[] {(byte) number}));
    PinSpec spec = new PinSpec.Builder().name(name).replication(1, 1).build();
    Instant now = Instant.now();
    RequestId id = RequestId.of(now.toEpochMilli(), 1, number);
    Allocator peers = Allocator.fixed(List.of("a"), List.of("a"));
    live.pins().apply(new Command.Want(cid, id, true, spec, now, peers, null)).orThrow();
  }

  private Export export(Clock clock, UnaryOperator<String> fault) {
    ExportWriter writer = new ExportWriter(archive, "test", Duration.ofMinutes(1), clock);
    try (ExportWriter.Turn turn = writer.takeTurn("test")) {
      return turn.write(
          0,
          1,
          sink ->
              StateExport.write(
                  live,
                  clock,
                  line -> sink.accept(fault.apply(new String(line, UTF_8)).getBytes(UTF_8))));
    }
  }

  private long verify(Export export) throws IOException {
    return new ExportTrial(archive)
        .run(
            new KeyspacePoint(export, export.ended()),
            directory.resolve("trial"),
            live.pins(),
            _ -> {});
  }

  private void assertDamaged(Export export, String how) {
    String message = assertThrows(ProblemException.class, () -> verify(export)).problem().message();
    assertTrue(message.contains(how), message);
    assertFalse(Files.exists(directory.resolve("trial")));
  }

  @Test
  void changesAfterTheExportAreNoDamage() throws IOException {
    Export export = export(Clock.systemUTC(), line -> line);
    want(1, "renamed");
    want(2, "second");
    assertEquals(1, verify(export));
  }

  @Test
  void change_pointAfterTheFullBackup_includesTheArchivedChanges() {
    Export export = export(Clock.systemUTC(), line -> line);
    Instant later = export.ended().plusSeconds(60);
    assertEquals(export.change(), new KeyspacePoint(export, export.ended()).change());
    assertEquals(later, ChangeArchive.timeOf(new KeyspacePoint(export, later).change()));
  }

  @Test
  void run_replicaWithEvidence_isNoDamage() throws IOException {
    Cid cid = live.pins().page(null, 1).getFirst().cid();
    live.pins().apply(new Command.Verify(cid, "a", true)).orThrow();
    live.pins().apply(new Command.Verify(cid, "a", true)).orThrow();
    assertNotEquals(Evidence.NONE, live.pins().pin(cid).placements().get("a").evidence());

    assertEquals(1, verify(export(Clock.systemUTC(), line -> line)));
  }

  @Test
  void run_outdatedVersion_isDamage() {
    Export ofAnHourLater =
        export(Clock.offset(Clock.systemUTC(), Duration.ofHours(1)), line -> line);
    want(1, "renamed");
    assertDamaged(ofAnHourLater, "has another version");
  }

  @Test
  void run_pinOnlyInTheCopy_isDamageUnlessRemovedLater() throws IOException {
    Export earlier = export(Clock.systemUTC(), line -> line);
    Export ofAnHourLater =
        export(Clock.offset(Clock.systemUTC(), Duration.ofHours(1)), line -> line);
    Pin pin = live.pins().page(null, 1).getFirst();
    live.pins().install(List.of(PinImage.gone(pin.cid(), List.of(), pin.version() + 1)));
    assertEquals(1, verify(earlier));
    assertDamaged(ofAnHourLater, "is not in the keyspace");
  }

  @Test
  void anAlteredRequestIsDetected() {
    assertDamaged(export(Clock.systemUTC(), line -> line.replace("first", "other")), "differs");
  }

  @Test
  void aMissingPinIsDetected() {
    Export ofAnHourLater =
        export(Clock.offset(Clock.systemUTC(), Duration.ofHours(1)), line -> line);
    want(2, "second");
    assertDamaged(ofAnHourLater, "is missing");
  }
}
