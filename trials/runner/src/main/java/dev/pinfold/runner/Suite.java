package dev.pinfold.runner;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.platform.engine.TestTag;

/// A set of tests, selected by the JUnit tag of the same name.
///
/// Each test belongs to the first of these whose tag it has, and otherwise to [#QUICK]. [#LENGTHS]
/// and [#SOAK] also repeat tests of other suites with larger sizes, and [#SCYLLADB] on that
/// database. A test that needs ScyllaDB also has the tag `scylladb-only`.
enum Suite {
  ZFS,
  PACKAGES,
  CONSOLE,
  DRIVERS,
  DOCUMENTS,
  SHARDS,
  MEMBERS,
  NODES,
  KILLS,
  BACKUPS,
  FEEDS,
  IMPORTS,
  DAEMONS,
  CONTRACTS,
  MODELS,
  HISTORIES,
  QUICK,
  LENGTHS,
  SCYLLADB,
  SOAK;

  private static final String OPTIMIZING_COMPILER = "-XX:TieredStopAtLevel=4";

  /// Some scenarios start a dozen servers, and share the processors with two other classes.
  private static final String LONG_SCENARIO_TIMEOUT =
      "-Djunit.jupiter.execution.timeout.default=18m";

  /// Makes the fixtures fail a test that uses pins, because their changes do not select its suite.
  static final String WITHOUT_PINS = "-Dtests.withoutPins=true";

  static Suite named(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }

  boolean includes(Set<TestTag> tags) {
    Suite home = homeOf(tags);
    return switch (this) {
      case LENGTHS -> home == QUICK && isIn(tags);
      case SCYLLADB -> home != SOAK && isIn(tags);
      case SOAK -> home == SOAK || isIn(tags);
      default -> home == this;
    };
  }

  private static Suite homeOf(Set<TestTag> tags) {
    if (tags.contains(TestTag.create("long"))) {
      return SOAK;
    }
    if (tags.contains(TestTag.create("scylladb-only"))) {
      return SCYLLADB;
    }
    return Arrays.stream(values())
        .filter(suite -> suite == QUICK || suite.isIn(tags))
        .findFirst()
        .orElseThrow();
  }

  private boolean isIn(Set<TestTag> tags) {
    return tags.contains(TestTag.create(toString()));
  }

  List<String> jvmOptions() {
    return switch (this) {
      case MODELS, HISTORIES -> List.of(OPTIMIZING_COMPILER);
      case LENGTHS ->
          List.of(OPTIMIZING_COMPILER, "-Dtests.atLength=true", "-Djqwik.tries.default=20000");
      case SOAK ->
          List.of(
              OPTIMIZING_COMPILER,
              "-Dtests.soak=true",
              "-Djunit.jupiter.execution.timeout.default=12h");
      case SHARDS, PACKAGES, CONSOLE -> List.of(LONG_SCENARIO_TIMEOUT);
      case DOCUMENTS -> List.of(LONG_SCENARIO_TIMEOUT, WITHOUT_PINS);
      case DRIVERS -> List.of(WITHOUT_PINS);
      case SCYLLADB -> List.of("-Dpinfold.database=scylladb");
      default -> List.of();
    };
  }

  /// Returns the time without a finished test after which a class's JVM is killed. JUnit's own
  /// timeout is shorter, but it only interrupts, and does not cover jqwik or tests in a ZFS guest.
  Duration classTimeout() {
    return this == SOAK ? Duration.ofHours(24) : Duration.ofMinutes(20);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
