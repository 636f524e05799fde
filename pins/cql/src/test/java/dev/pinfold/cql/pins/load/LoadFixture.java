package dev.pinfold.cql.pins.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.pins.Check;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Samples;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.function.Executable;

/// A new keyspace, and pins to load into it.
final class LoadFixture implements AutoCloseable {

  static final PinRules RULES = new PinRules(RetryPolicy.DEFAULT);
  static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final AtomicInteger KEYSPACES = new AtomicInteger();

  final CqlConfig config;

  LoadFixture(Ring ring, int replicas) {
    config =
        Configs.of(
            ring, "load_" + ProcessHandle.current().pid() + "_" + KEYSPACES.incrementAndGet());
    Schema.apply(config, new Replication(Map.of(ring.dataCentre(), replicas)));
  }

  Cql cql() {
    return CqlSessions.open(config, Observer.NONE);
  }

  CqlPinStore openToLoad(Cql cql, LoadOptions options) {
    return CqlPinStore.openToLoad(cql, RULES, Clock.systemUTC(), "load", options);
  }

  CqlPinStore open() {
    Cql cql = cql();
    try {
      return CqlPinStore.open(cql, RULES, Clock.systemUTC(), "server");
    } catch (ProblemException e) {
      cql.close();
      throw e;
    }
  }

  static BulkLoad load(CqlPinStore store) {
    return Objects.requireNonNull(store.bulkLoad());
  }

  static void stepToEnd(BulkLoad load) {
    boolean more = true;
    while (more) {
      more = load.step();
    }
  }

  /// Returns a pin with up to three requests, which together use every kind of list. Pin 59 has
  /// enough requests for pages.
  static PinImage image(int n) {
    Cid cid = Samples.v1(n);
    Pin pin = null;
    List<PinRequest> requests = new ArrayList<>();
    Change change = null;
    for (int owner = 1; owner <= (n == 59 ? 100 : 1 + n % 3); owner++) {
      PinSpec.Builder spec = Samples.some(1, 2).toBuilder().name("pin-" + n + "-" + owner);
      spec.metadata(Map.of("kind", "k" + n % 4, "long", "x".repeat(n % 5 * 100)));
      if (n % 4 == 1) {
        spec.tags(List.of("t")).priority(Priority.HIGH).expireAt(NOW.plus(1 + n, ChronoUnit.DAYS));
      }
      Instant created = NOW.minusSeconds(n);
      RequestId id = RequestId.of(created.toEpochMilli(), owner, n);
      Command want =
          new Command.Want(cid, id, true, spec.build(), created, Samples.on("a", "b"), null);
      change = RULES.apply(pin, want, other -> find(requests, other), NOW, 100 + owner);
      pin = change.after();
      requests.addAll(change.put());
    }
    Pin last = Objects.requireNonNull(pin);
    return new PinImage(
        cid, last, requests, Objects.requireNonNull(change).events().reversed(), last.version());
  }

  private static PinRequest find(List<PinRequest> requests, RequestId id) {
    return requests.stream().filter(request -> request.id().equals(id)).findFirst().orElseThrow();
  }

  /// Returns a pin with one request, on one peer.
  static PinImage plain(int n, long millis, String name) {
    PinSpec spec = Samples.some(1, 1).toBuilder().name(name).build();
    Command want =
        new Command.Want(
            Samples.v1(n),
            RequestId.of(millis, 1, n),
            true,
            spec,
            Instant.ofEpochMilli(millis),
            Samples.on("a"),
            null);
    Change change = RULES.apply(null, want, _ -> null, NOW, 7);
    return new PinImage(Samples.v1(n), change.after(), change.put(), List.of(), 7);
  }

  static void assertHas(CqlPinStore store, List<PinImage> images) {
    List<Pin> pins = images.stream().map(image -> Objects.requireNonNull(image.pin())).toList();
    assertEquals(images, store.images(pins, PinImage.EVENTS_MAX));
    assertConsistent(store, images.size());
  }

  static void assertConsistent(CqlPinStore store, long pins) {
    List<Check.Finding> findings = new ArrayList<>();
    Check.Report report = store.check().run(0, 1_000_000, false, findings::add, _ -> {});
    assertEquals(List.of(), findings);
    assertEquals(pins, report.pins());
    assertTrue(report.counted());
  }

  static void assertProblem(String code, Executable action) {
    assertEquals(code, assertThrows(ProblemException.class, action).problem().code());
  }

  @Override
  public void close() {
    try (CqlSession session = CqlSessions.administration(config)) {
      session.execute(
          SimpleStatement.newInstance("DROP KEYSPACE " + config.keyspace())
              .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE));
    }
  }
}
