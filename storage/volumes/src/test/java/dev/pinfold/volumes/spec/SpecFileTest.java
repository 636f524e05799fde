package dev.pinfold.volumes.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.watch.rules.Metric;
import dev.pinfold.volumes.watch.rules.TuningRule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SpecFileTest {

  private static final Path BASE = Path.of("/etc/pinfold");

  private static VolumesSpec parse(String text) {
    return SpecFile.parse(text, BASE);
  }

  @Test
  @DisplayName("all keys")
  void all() {
    VolumesSpec spec =
        parse(
            """
            root: tank/pinfold
            user: pinfold
            shards:
              main:
                tier: warm
                quota: 200GiB
                reservation: 1024
                mountpoint: /var/lib/pinfold/main
                key: {file: main.key}
                properties: {recordsize: 32K}
              other:
                key: {command: [vault, read, -field=key, kv/other]}
            checkpoints: {every: 1h, keep: 24x1h}
            replicas:
              - name: cellar
                host: pinfold@cellar.example.org
                ssh: [-i, /etc/pinfold/id]
                root: backup/pinfold
                every: 30s
                rate: 50MiB
            """);
    ShardSpec main = spec.shard("main");
    assertEquals(Tier.WARM, main.tier());
    assertEquals(200L << 30, main.quota());
    assertEquals(1024, main.reservation());
    assertEquals(new KeySource.InFile(BASE.resolve("main.key")), main.key());
    assertEquals("tank/pinfold/main", spec.dataset(main).text());
    assertEquals(Tier.HOT, spec.shard("other").tier());
    assertNull(spec.shard("other").mountpoint());
    ReplicaSpec cellar = spec.replicas().getFirst();
    assertEquals(
        new Host.Ssh("pinfold@cellar.example.org", List.of("-i", "/etc/pinfold/id")),
        cellar.host());
    assertEquals(Duration.ofSeconds(30), cellar.every());
    assertEquals(50L << 20, cellar.rate());
  }

  @ParameterizedTest(name = "at '{1}'")
  @CsvSource(
      delimiter = '|',
      value = {
        "shards: {main: {tier: hot}} | root",
        "{root: tank, shards: {}} | shards",
        "{root: tank, shards: {Main: {}}} | shards",
        "{root: tank, shards: {main: {teir: hot}}} | shards.main.teir",
        "{root: tank, shards: {main: {tier: lukewarm}}} | shards.main.tier",
        "{root: tank, shards: {main: {quota: 99999999PiB}}} | shards.main.quota",
        "{root: tank, shards: {main: {quota: lots}}} | shards.main.quota",
        "{root: tank, shards: {main: {mountpoint: here}}} | shards.main.mountpoint",
        "{root: tank, shards: {main: {mountpoint: /a/../b}}} | shards.main.mountpoint",
        "{root: tank, shards: {main: {key: {}}}} | key",
        "{root: t, shards: {a: {key: {command: [x], rotate: {every: 1d}}}}} | shards.a.key",
        "{root: t, shards: {a: {key: {file: k, rotate: {every: 0s}}}}} | shards.a.key.rotate.every",
        "{root: t, shards: {a: {key: {file: k, rotate: {every: 1d, escrow: e}}}}} | shards.a.key.rotate.passphrase-file",
        "{root: t, shards: {a: {key: {file: k, rotate: {every: 1d}}}, b: {key: {file: ./k}}}} | shards.a.key.file",
        "{root: t, shards: {a: {key: {file: k, rotate: {every: 1d}}}}, replicas: [{name: r, root: r}]} | shards.a.key.rotate.escrow",
        "{root: tank/-x, shards: {main: {}}} | root",
        "{root: tank, user: Root!, shards: {main: {}}} | user",
        "{root: tank, shards: {main: {}}, replicas: [{name: a, root: b, host: -oProxyCommand=x}]}"
            + " | replicas[0].host",
        "{root: tank, shards: {main: {}}, replicas: [{name: a, root: b}, {name: a, root: c}]}"
            + " | replicas",
        "{root: tank, shards: {main: {properties: {'-o x': y}}}} | shards.main.properties",
        "[1, 2] | ''",
      })
  void mistakesAreNamed(String text, String field) {
    ProblemException wrong = assertThrows(ProblemException.class, () -> parse(text));
    assertEquals("invalid_volumes", wrong.problem().code());
    assertEquals(field, wrong.problem().details().get("field"));
  }

  @Test
  @DisplayName("a shard that is not there is said with those that are")
  void unknownShard() {
    VolumesSpec spec = parse("{root: tank, shards: {main: {}}}");
    ProblemException wrong = assertThrows(ProblemException.class, () -> spec.shard("mian"));
    assertEquals("no_such_shard", wrong.problem().code());
  }

  private static VolumesSpec tuning(String rules) {
    return parse("{root: tank/p, shards: {main: {tier: hot}}, watch: {tuning: [" + rules + "]}}");
  }

  @Test
  void tuningRulesAreTheOperators() {
    List<TuningRule> rules =
        tuning(
                """
                {name: access_times, off: true},
                {name: not_compressed, value: zstd, priority: 5},
                {name: large, property: recordsize, value: 1048576, present: [131072],
                 when: [{metric: reads, at_most: 1}],
                 goal: {metric: compress_ratio_new, better: larger, by: 0.1}, why: it is an archive}
                """)
            .watch()
            .tuning();
    List<TuningRule> defaults = TuningRule.defaults();
    assertEquals(defaults.size(), rules.size());
    TuningRule changed =
        rules.stream().filter(one -> one.name().equals("not_compressed")).findFirst().orElseThrow();
    assertEquals(new TuningRule.Value.Fixed("zstd"), changed.value());
    assertEquals(
        defaults.stream()
            .filter(one -> one.name().equals("not_compressed"))
            .findFirst()
            .orElseThrow()
            .conditions(),
        changed.conditions());
    assertEquals(
        new TuningRule(
            "large",
            100,
            "recordsize",
            Set.of("131072"),
            List.of(TuningRule.Condition.atMost(Metric.READS, 1)),
            new TuningRule.Value.Fixed("1048576"),
            TuningRule.Effect.NEW_WRITES,
            new TuningRule.Goal(Metric.COMPRESS_RATIO_NEW, false, 0.1),
            "it is an archive"),
        rules.getLast());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{name: a}",
        "{name: a, property: sync, value: disabled, goal: {metric: reads, better: larger}}",
        "{name: a, property: atime, value: 'off; reboot', goal: {metric: reads, better: larger}}",
        "{name: a, property: atime, value: off, goal: {metric: speed, better: larger}}",
        "{name: access_times, when: [{metric: reads}]}",
      })
  void tuningRulesThatCannotBeAreRefused(String rule) {
    assertEquals(
        "invalid_volumes",
        assertThrows(ProblemException.class, () -> tuning(rule)).problem().code());
  }

  @Test
  @DisplayName("sizes may be written as ZFS prints them")
  void sizes() {
    assertEquals(200L << 30, SpecFile.size("200G"));
    assertEquals(7L << 50, SpecFile.size("7PiB"));
    assertEquals(7, SpecFile.size("7B"));
    assertEquals(7_000_000_000L, SpecFile.size("7GB"));
    assertThrows(IllegalArgumentException.class, () -> SpecFile.size("7XB"));
  }

  @Test
  @DisplayName("a file in another encoding than UTF-8 is said to be so")
  void anotherEncoding(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("volumes.yaml");
    Files.writeString(file, "# Köln\nroot: tank/pinfold\n", StandardCharsets.ISO_8859_1);
    ProblemException refused = assertThrows(ProblemException.class, () -> SpecFile.read(file));
    assertEquals("invalid_volumes", refused.problem().code());
    assertTrue(refused.problem().message().contains("UTF-8"), refused.problem().message());
  }
}
