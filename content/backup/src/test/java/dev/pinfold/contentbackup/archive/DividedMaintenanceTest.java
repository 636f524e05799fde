package dev.pinfold.contentbackup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.testkit.SharedStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three servers of one store each sync and review their own packs.
@Tag("backups")
class DividedMaintenanceTest extends SiteFixture {
  private static final List<SampleDag> DAGS =
      IntStream.range(10, 40).mapToObj(SampleDag::small).toList();

  private record Server(Ranges ranges, ContentArchive archive) {}

  private final List<Server> running = new ArrayList<>();

  @BeforeEach
  void startServers() {
    DAGS.forEach(site::backUp);
    site.archive.close();
    for (String name : List.of("a", "b", "c")) {
      Services services =
          Services.over(
              new SharedStore(site.services.store()),
              site.services.registry(),
              ReadCache.NONE,
              ServiceSettings.DEFAULT,
              Duration.ofDays(1),
              site.clock,
              new SecureRandom());
      services.ranges().setName(name);
      services.ranges().offer(Duty.CONTENT_BACKUP, true);
      ArchiveOptions same = site.options;
      ArchiveOptions options =
          new ArchiveOptions(
              same.identity(),
              name,
              same.coverage(),
              same.keep(),
              same.verifyRate(),
              same.verifyEvery(),
              same.segmentBytes(),
              same.scratch(),
              same.memory(),
              same.executor(),
              new SplittableRandom(name.hashCode()));
      running.add(
          new Server(services.ranges(), new ContentArchive(site.target, null, services, options)));
    }
    run(30, running);
  }

  /// @param maintaining the servers whose archives work; all servers keep their ranges
  private void run(int seconds, List<Server> maintaining) {
    for (int passed = 0; passed < seconds; passed += 3) {
      site.clock.advance(Duration.ofSeconds(3));
      running.forEach(server -> server.ranges().step());
      for (Server server : maintaining) {
        for (int steps = 0; server.archive().step(); steps++) {
          assertTrue(steps < 1_000, "the maintenance does not come to rest");
        }
      }
    }
  }

  @Test
  void review_serverIsKilled_deletesTheExpiredPacksOfAllRanges() throws IOException {
    DAGS.subList(2, DAGS.size()).forEach(site::unpin);
    run(Site.KEEP_SECONDS - 20, running);
    site.assertStored(DAGS.toArray(SampleDag[]::new));

    running.removeLast();
    run(2 * Site.KEEP_SECONDS, running);

    site.assertStored(DAGS.get(0), DAGS.get(1));
    running.forEach(server -> assertEquals(2, server.archive().status().pins()));
  }

  @Test
  void review_oneServerStalls_leavesItsPacksAlone() throws IOException {
    DAGS.forEach(site::unpin);
    run(Site.KEEP_SECONDS - 20, running);

    run(3 * Site.KEEP_SECONDS, running.subList(1, 3));
    assertTrue(site.files(".car").size() > 0);

    run(Site.KEEP_SECONDS, running);
    site.assertStored();
  }

  @Test
  void sync_indexIsLost_isReadyOnlyAfterAllRanges() {
    for (RecordKind kind :
        List.of(
            RecordKind.CONTENT_INDEX,
            RecordKind.CONTENT_PACKS,
            RecordKind.CONTENT_MANIFESTS,
            RecordKind.CONTENT_ARCHIVE)) {
      Registry registry = site.services.registry();
      kind.forEach(registry, (id, _) -> kind.remove(registry, id));
    }

    run(90, running.subList(1, 3));
    assertEquals(
        List.of(false, false),
        running.stream().skip(1).map(server -> server.archive().isReady()).toList());

    run(30, running);
    for (Server server : running) {
      assertTrue(server.archive().isReady());
      assertEquals(DAGS.size(), server.archive().status().pins());
    }
  }
}
