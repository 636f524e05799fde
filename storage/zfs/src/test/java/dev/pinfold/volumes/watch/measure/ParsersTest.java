package dev.pinfold.volumes.watch.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// What OpenZFS 2.1 to 2.4 print, read.
class ParsersTest {

  private static PoolStatus text(String text) {
    return StatusText.parse("zpool status -p -vP t", text.lines().toList(), ZoneOffset.UTC);
  }

  private static void refused(Executable parse) {
    ProblemException e = assertThrows(ProblemException.class, parse);
    assertEquals("zfs_output_unknown", e.problem().code());
    assertTrue(e.problem().details().containsKey("command"));
  }

  @Test
  void statusOfADegradedMirror() {
    PoolStatus status =
        text(
            """
              pool: t
             state: DEGRADED
            status: One or more devices could not be used because the label is missing or
            \tinvalid.  Sufficient replicas exist for the pool to continue
            \tfunctioning in a degraded state.
            action: Replace the device using 'zpool replace'.
               see: https://openzfs.github.io/openzfs-docs/msg/ZFS-8000-4J
              scan: scrub repaired 0B in 00:00:00 with 0 errors on Sat Nov 21 03:48:13 2026
            config:

            \tNAME        STATE     READ WRITE CKSUM
            \tt           DEGRADED     0     0     0
            \t  mirror-0  DEGRADED     0     0     0
            \t    /run/a  UNAVAIL      0     3     1  corrupted data
            \t    /run/d  ONLINE       0     0     0
            \tspares
            \t  /run/e    AVAIL

            errors: No known data errors
            """);
    assertEquals("DEGRADED", status.health());
    assertEquals("ZFS-8000-4J", status.messageId());
    assertEquals(
        new Scan(Scan.Kind.SCRUB, Scan.State.FINISHED, Instant.parse("2026-11-21T03:48:13Z"), 0),
        status.scan());
    assertEquals(
        List.of("t", "mirror-0", "/run/a", "/run/d"),
        status.vdevs().stream().map(Vdev::name).toList());
    assertEquals(
        List.of("/run/a", "/run/d"),
        status.vdevs().stream().filter(Vdev::isLeaf).map(Vdev::name).toList());
    assertEquals(4, status.errors());
    assertEquals(0, status.dataErrors());
  }

  @Test
  void statusWithDamagedFiles() {
    PoolStatus status =
        text(
            """
              pool: k
             state: ONLINE
            status: One or more devices has experienced an error resulting in data
            \tcorruption.  Applications may be affected.
            action: Restore the file in question if possible.  Otherwise restore the
            \tentire pool from backup.
               see: https://openzfs.github.io/openzfs-docs/msg/ZFS-8000-8A
            config:

            \tNAME        STATE     READ WRITE CKSUM
            \tk           ONLINE       0     0     0
            \t  /run/c    ONLINE       0     0     2  block size: 512B configured, 4096B native

            errors: Permanent errors have been detected in the following files:

                    /run/k/u/x
                    k/u@e:/x
            """);
    assertEquals(List.of("/run/k/u/x", "k/u@e:/x"), status.damaged());
    assertEquals(2, status.dataErrors());
    assertEquals(Scan.NONE, status.scan());
    assertEquals(512, status.vdevs().getLast().blockBytes());
    assertEquals(4096, status.vdevs().getLast().nativeBytes());
  }

  @Test
  void scrubsInAllStates() {
    String form =
        """
          pool: k
         state: ONLINE
          scan: %s
        config:

        \tNAME        STATE     READ WRITE CKSUM
        \tk           ONLINE       0     0     0

        errors: No known data errors
        """;
    assertEquals(
        Scan.State.RUNNING,
        text(form.formatted("scrub in progress since Sun Nov  1 03:48:13 2026")).scan().state());
    assertEquals(
        Scan.State.PAUSED,
        text(form.formatted("scrub paused since Sun Nov  1 03:48:13 2026")).scan().state());
    assertEquals(
        Scan.State.CANCELED,
        text(form.formatted("scrub canceled on Sun Nov  1 03:48:13 2026")).scan().state());
    Scan resilver =
        text(form.formatted(
                "resilvered 1.5M in 00:00:01 with 2 errors on Sun Nov  1 03:48:13 2026"))
            .scan();
    assertEquals(Scan.Kind.RESILVER, resilver.kind());
    assertEquals(2, resilver.errors());
    assertEquals(Scan.NONE, text(form.formatted("none requested")).scan());
    Scan rebuilt =
        text(form.formatted("resilver (mirror-0) in progress since Sun Nov  1 03:48:13 2026"))
            .scan();
    assertEquals(Scan.Kind.RESILVER, rebuilt.kind());
    assertEquals(Scan.State.RUNNING, rebuilt.state());
    assertEquals(
        Scan.State.FINISHED,
        text(form.formatted(
                "resilvered (raidz1-0) 1.5M in 00:00:01 with 0 errors on Sun Nov  1 03:48:13 2026"))
            .scan()
            .state());
    assertEquals(
        Scan.Kind.SCRUB,
        text(form.formatted("thorough scrub in progress since Sun Nov  1 03:48:13 2026"))
            .scan()
            .kind());
    PoolStatus ofErrors =
        text(form.replace("  scan: %s", " scrub: error scrub in progress since Sun Nov  1 2026"));
    assertEquals(Scan.NONE, ofErrors.scan());
    assertEquals(List.of(), ofErrors.unread());
  }

  /// Heads of classes end with a tab, as OpenZFS 2.0 to 2.2 print them, those of caches and spares
  /// do not.
  @Test
  void statusOfAPoolWithDevicesOfAllClasses() {
    PoolStatus status =
        text(
            """
              pool: t
             state: ONLINE
            config:

            \tNAME           STATE     READ WRITE CKSUM
            \tt              ONLINE       0     0     0
            \t  raidz1-0     ONLINE       0     0     0
            \t    /dev/sda   ONLINE       0     0     0  (awaiting resilver)
            \t    /dev/sdb   ONLINE       0     0     1
            \tdedup\t
            \t  /dev/sdc     ONLINE       0     0     0
            \tspecial\t
            \t  mirror-2     DEGRADED     0     0     0
            \t    /dev/sdd   REMOVED      0     2     0
            \tlogs\t
            \t  /dev/nvme0   ONLINE       0     0     0
            \tcache
            \t  /dev/nvme1   FAULTED      0     0     9  too many errors
            \tspares
            \t  /dev/sdx     INUSE     currently in use

            errors: No known data errors
            """);
    assertEquals(
        List.of("/dev/sda", "/dev/sdb", "/dev/sdc", "/dev/sdd", "/dev/nvme0"),
        status.vdevs().stream().filter(Vdev::isLeaf).map(Vdev::name).toList());
    assertEquals(3, status.errors(), "what a cache lacks is read from elsewhere");
    assertEquals(List.of(), status.unread());
  }

  /// With `-v` the list of damaged files takes the place of their number, and only root gets it.
  @Test
  void damagedFilesThatMayNotBeListedAreThere() {
    PoolStatus status =
        text(
            """
              pool: k
             state: ONLINE
               see: https://openzfs.github.io/openzfs-docs/msg/ZFS-8000-8A
            config:

            \tNAME        STATE     READ WRITE CKSUM
            \tk           ONLINE       0     0     0

            """);
    assertEquals(1, status.dataErrors());
    assertEquals(List.of(), status.damaged());
  }

  @Test
  void aLineThatIsNotUnderstoodCostsNothingElse() {
    PoolStatus status =
        text(
            """
              pool: k
             state: DEGRADED
              scan: polished all blocks
            config:

            \tNAME        STATE     READ WRITE CKSUM
            \tk           DEGRADED     0     0     0
            \t  /run/c    ONLINE       few errors
            \t  /run/d    ONLINE       0     0     2

            errors: 3 data errors, use '-v' for a list
            """);
    assertEquals("DEGRADED", status.health());
    assertEquals(2, status.errors());
    assertEquals(3, status.dataErrors());
    assertEquals(
        List.of("/run/c    ONLINE       few errors", "polished all blocks"), status.unread());
  }

  @Test
  void scansInJson() {
    String form =
        """
        {"pools":{"t":{"name":"t","state":"ONLINE","scan_stats":%s,"error_count":0,
        "vdevs":{"t":{"name":"t","state":"ONLINE","read_errors":0,"write_errors":0,
        "checksum_errors":0}}}}}
        """;
    String rebuild =
        "\"rebuild_stats\":{\"mirror-0\":{\"state\":\"%s\",\"start_time\":50,\"end_time\":60,\"errors\":0}}";
    String scrub =
        "\"function\":\"SCRUB\",\"state\":\"FINISHED\",\"start_time\":70,\"end_time\":80,\"errors\":1,";
    PoolStatus rebuilding = json(form, '{' + rebuild.formatted("ACTIVE") + '}');
    assertEquals(
        new Scan(Scan.Kind.RESILVER, Scan.State.RUNNING, Instant.ofEpochSecond(50), 0),
        rebuilding.scan());
    assertEquals(
        new Scan(Scan.Kind.SCRUB, Scan.State.FINISHED, Instant.ofEpochSecond(80), 1),
        json(form, '{' + scrub + rebuild.formatted("COMPLETE") + '}').scan());
    PoolStatus unknown = json(form, "{\"function\":\"POLISH\",\"state\":\"FINISHED\"}");
    assertEquals(Scan.NONE, unknown.scan());
    assertEquals(List.of("POLISH"), unknown.unread());
    assertEquals(Scan.NONE, json(form, "{}").scan());
  }

  private static PoolStatus json(String form, String scan) {
    return StatusJson.parse("zpool status -j", form.formatted(scan));
  }

  @Test
  void whatIsNotUnderstoodIsNoZero() {
    refused(() -> text("no pools available"));
    refused(() -> StatusJson.parse("zpool status -j", "{}"));
    refused(() -> StatusJson.parse("zpool status -j", "no pools"));
    refused(() -> PoolIo.parse("zpool iostat", List.of("t\t1\t2")));
    refused(() -> Latencies.parse("zpool iostat -w", List.of("t")));
    refused(() -> PoolSpace.parse("zpool list", List.of("1\tx\t3\t1.00"), 0, 0));
    refused(() -> Kstat.parse("/proc/spl/kstat/zfs/arcstats", List.of("head")));
    refused(() -> ArcStats.of("arcstats", Map.of("hits", "1")));
    refused(() -> DatasetIo.of("objset-0x36", Map.of("reads", "many")));
  }

  @Test
  void ioOfASecond() {
    assertEquals(
        new PoolIo(0, 0, 0, 0, OptionalLong.empty(), OptionalLong.empty()),
        PoolIo.parse(
            "zpool iostat",
            List.of("t\t1667072\t249991168\t0\t0\t0\t0\t-\t-\t-\t-\t-\t-\t-\t-\t-\t-\t-")));
    assertEquals(
        new PoolIo(8, 881, 283711, 18465238, OptionalLong.of(1500), OptionalLong.of(70000)),
        PoolIo.parse(
            "zpool iostat",
            List.of(
                "t\t1667072\t249991168\t8\t881\t283711\t18465238\t1500\t70000\t-\t-\t-\t-\t-\t-"
                    + "\t-\t-\t-")));
  }

  @Test
  void histogramOfLatencies() {
    Latencies first =
        Latencies.parse(
            "zpool iostat -w",
            List.of(
                "",
                "t",
                "511\t0\t0\t0\t0\t9\t725\t0\t2029\t1\t0\t0",
                "1023\t90\t1\t0\t0\t1\t80\t1\t349\t1\t0\t0",
                "2047\t10\t0\t0\t0\t1\t80\t1\t349\t1\t0\t0"));
    assertEquals(OptionalLong.of(1023), first.reads(0.9));
    assertEquals(OptionalLong.of(2047), first.reads(0.99));
    assertEquals(OptionalLong.of(1023), first.writes(0.5));
    Latencies second =
        new Latencies(
            List.of(
                new Latencies.Bucket(511, 0, 0),
                new Latencies.Bucket(1023, 90, 1),
                new Latencies.Bucket(2047, 11, 0)));
    assertEquals(OptionalLong.of(2047), second.since(first).reads(0.5));
    assertEquals(OptionalLong.empty(), second.since(first).writes(0.5));
    assertEquals(first, first.since(second), "the pool was imported in between");
  }

  @Test
  void countsOfTheKernel() {
    Map<String, String> values =
        Kstat.parse(
            "objset-0x36",
            List.of(
                "41 1 0x01 28 7616 8741 8742",
                "name                            type data",
                "dataset_name                    7    tank/pinfold/main",
                "writes                          4    12",
                "nwritten                        4    4096",
                "reads                           4    3",
                "nread                           4    3000"));
    assertEquals("tank/pinfold/main", values.get("dataset_name"));
    assertEquals(new DatasetIo(3, 3000, 12, 4096), DatasetIo.of("objset-0x36", values));
    ArcStats then = new ArcStats(100, 100, 0, 0);
    assertEquals(0.75, new ArcStats(175, 125, 0, 0).hitRatio(then).orElseThrow());
    assertTrue(then.hitRatio(then).isEmpty());
  }
}
