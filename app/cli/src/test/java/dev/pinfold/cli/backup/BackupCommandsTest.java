package dev.pinfold.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server with a backup, and what an operator types on a bad day.
class BackupCommandsTest {

  private static final String KEPT = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmmq";
  private static final String DELETED = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmma";

  @TempDir Path directory;

  private String archive() {
    return directory.resolve("archive").toString();
  }

  private RunningServer start(String data, int peers) {
    return RunningServer.start(
        directory.resolve(data),
        Map.of(
            "backup.to", archive(),
            "backup.every", "100ms",
            "backup.verify-every", "0s",
            "backup.restore-if-empty", "true"),
        peers);
  }

  private static String said(int code, CommandRun run) {
    assertEquals(code, run.code(), run::toString);
    return run.out() + run.err();
  }

  private static void assertSays(int code, String words, CommandRun run) {
    assertTrue(said(code, run).contains(words), run::toString);
  }

  private static Set<List<Object>> requests(RunningServer running) {
    RequestQuery all = RequestQuery.of(running.server().owners().require("alice").number());
    return running.server().services().store().requests(all, 10, null).requests().stream()
        .map(request -> List.<Object>of(request.cid(), request.keyed(), request.spec()))
        .collect(Collectors.toSet());
  }

  private static Wish wish(String cid, String name, boolean keyed) {
    PinSpec.Builder spec =
        new PinSpec.Builder()
            .name(name)
            .metadata(Map.of("album", "\"2024\""))
            .tags(List.of("photos"))
            .priority(Priority.HIGH)
            .expireAt(Instant.parse("2100-01-01T00:00:00Z"));
    return Wish.of(Cid.parse(cid), spec.build(), keyed);
  }

  @Test
  void deletedPinsAndThenTheWholeServerComeBack() throws Exception {
    Set<List<Object>> wanted;
    String before;
    try (RunningServer running = start("data", 1)) {
      assertSays(0, "every record matches the database", running.run("backup", "verify"));
      Owner alice = running.server().owners().ensure("alice");
      PinService service = running.server().service();
      service
          .want(
              alice,
              List.of(
                  wish(KEPT, "kept", true),
                  wish(DELETED, "один", false),
                  wish(DELETED, "two", false)))
          .forEach(Outcome::orThrow);
      wanted = requests(running);
      before = Instant.now().toString();
      assertSays(0, archive(), running.run("backup", "status"));
      for (RequestRef request :
          running.server().services().store().pin(Cid.parse(DELETED)).requests()) {
        service
            .release(alice, List.of(new Withdrawal(Cid.parse(DELETED), request.id(), null, null)))
            .forEach(Outcome::orThrow);
      }
      said(0, running.run("backup", "verify"));

      assertSays(
          0,
          "один",
          running.run("restore", "--from", archive(), "--to", before, "--pins", DELETED));
      assertEquals(1, requests(running).size());
      String[] back = {
        "restore", "--from", archive(), "--to", before, "--pins", "alice," + KEPT, "--yes"
      };
      assertSays(0, "2 restored, 1 already present", running.run(back));
      assertSays(0, "0 restored, 3 already present", running.run(back));
      assertEquals(wanted, requests(running));
      running.server().owners().ensure("last");
    }

    String earlier = directory.resolve("earlier").toString();
    assertSays(
        0,
        "2 pins restored",
        CommandRun.of("restore", "--from", archive(), "--to", before, "--check", earlier));
    assertSays(4, "is not empty", CommandRun.of("restore", "--from", archive(), earlier));
    assertSays(0, "\"bases\":1", CommandRun.of("backup", "ls", "--from", archive(), "--json"));
    assertSays(0, "nothing to prune", CommandRun.of("backup", "prune", "--from", archive()));

    try (RunningServer running = start("new-disk", 0)) {
      assertEquals(wanted, requests(running));
      assertNotNull(running.server().owners().find("last"), "a stop in order loses nothing");
      assertSays(
          0,
          "paused until you run: pinfold backup release-unpins",
          running.run("backup", "status"));
      assertSays(0, "unpinning resumed", running.run("backup", "release-unpins"));
      assertSays(0, "unpinning was not paused", running.run("backup", "release-unpins"));
      assertSays(0, "unpins_released", running.run("events"));
    }
  }

  @Test
  void commandsActOnTheConfiguredServerAndRejectAnotherDatabase() throws IOException {
    try (RunningServer own = start("data", 1);
        RunningServer other = RunningServer.start(directory.resolve("other"), Map.of(), 1)) {
      Owner alice = own.server().owners().ensure("alice");
      other.server().owners().ensure("alice");
      own.server()
          .service()
          .want(alice, List.of(wish(KEPT, "kept", true)))
          .forEach(Outcome::orThrow);
      said(0, own.run("backup", "verify"));
      assertSays(1, "excluded  pins", other.run("backup", "status"));

      Map<String, String> otherIsDefault =
          Map.of(
              "XDG_CONFIG_HOME", "/nowhere", "PINFOLD_ADMIN", other.server().adminUri().toString());
      String config = configuration("data", own);
      assertSays(
          0,
          "0 restored, 1 already present",
          CommandRun.in(otherIsDefault, "restore", "--config", config, "--pins=alice", "--yes"));
      String from = "--from=" + archive();
      assertSays(4, "but the server has", other.run("restore", from, "--pins=alice", "--yes"));
      assertEquals(Set.of(), requests(other));
      said(0, other.run("restore", from, "--pins=alice", "--yes", "--other-database"));
      assertEquals(requests(own), requests(other));

      said(0, CommandRun.of("backup", "prune", "--config", config, "--yes"));
      assertSays(
          4,
          "but the server has",
          CommandRun.of("backup", "prune", "--config", configuration("other", other), "--yes"));
    }
  }

  private String configuration(String data, RunningServer running) throws IOException {
    String yaml =
        "{data: %s, backup.to: archive, admin.listen: '%s'}"
            .formatted(data, running.server().adminUri().getAuthority());
    return Files.writeString(directory.resolve(data + ".yaml"), yaml).toString();
  }

  @Test
  void noServerStartsAfterAFailedRestoreUntilOneSucceeds() throws IOException {
    try (RunningServer running = start("data", 0)) {
      running.server().owners().ensure("alice");
      said(0, running.run("backup", "verify"));
    }
    String data = "--data=" + directory.resolve("new");
    said(1, CommandRun.of("restore", "--from", archive(), "--to=2020-01-01T00:00:00Z", data));
    assertDoesNotStart("new");
    said(0, CommandRun.of("restore", "--from", archive(), data));
    try (RunningServer running = start("new", 0)) {
      assertNotNull(running.server().owners().find("alice"));
    }

    Path export = Files.writeString(directory.resolve("export.json"), "{}");
    assertSays(
        3,
        "header",
        CommandRun.of("restore", export.toString(), "--data=" + directory.resolve("imported")));
    assertDoesNotStart("imported");
  }

  private void assertDoesNotStart(String data) {
    assertEquals(
        "restore_unfinished",
        assertThrows(ProblemException.class, () -> start(data, 0).close()).problem().code());
  }

  @Test
  void listsDocumentBackups() {
    try (Database documents = Database.open(directory.resolve("documents"));
        Archive opened = new Archive(new DirectoryTarget(Path.of(archive())), null)) {
      String name = new DocumentBackup(_ -> {}).save(documents, opened, Clock.systemUTC()).moment();
      assertSays(
          0,
          name + "  " + documents.identity(),
          CommandRun.of("backup", "ls", "--from", archive()));
    }
  }

  @Test
  void mistakesAreToldWithTheNextStep() {
    String data = directory.resolve("data").toString();
    assertSays(1, "--from", CommandRun.of("restore", directory.toString()));
    assertSays(2, "--from", CommandRun.of("restore"));
    assertSays(
        2, "zone", CommandRun.of("restore", "--from", archive(), "--to", "2026-12-18T10:15", data));
    assertSays(1, "there is no backup", CommandRun.of("restore", "--from", archive(), data));
    assertSays(
        5, "mount or create it", CommandRun.of("backup", "ls", "--from", archive() + "/below"));
  }
}
