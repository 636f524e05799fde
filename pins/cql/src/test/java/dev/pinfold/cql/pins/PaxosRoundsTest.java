package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counts the conditional writes in the life of a pin.
@Tag("cassandra")
@Tag("scylladb")
class PaxosRoundsTest {

  private static final Cid CID = Samples.v1(1);

  private final AtomicInteger rounds = new AtomicInteger();
  private CqlPinStore store;

  @BeforeEach
  void open() {
    Cluster cluster = Cluster.one();
    cluster.clear();
    store =
        CqlPinStore.open(
            counting(cluster.cql()), new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "test");
  }

  /// Counts conditional batches. Lease renewals, which run in the background, are not batches.
  private Cql counting(Cql cql) {
    return (Cql)
        Proxy.newProxyInstance(
            Cql.class.getClassLoader(),
            new Class<?>[] {Cql.class},
            (_, method, arguments) -> {
              if (method.getName().equals("serial")
                  || (method.getName().startsWith("decide")
                      && arguments[0] instanceof BatchStatement)) {
                rounds.incrementAndGet();
              }
              try {
                return method.invoke(cql, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Pin pin() {
    return Objects.requireNonNull(store.pin(CID));
  }

  private void bothReport(Observation observation, long size) {
    Pin pin = pin();
    store
        .apply(
            Stream.of("a", "b")
                .map(peer ->
                    new Command.Acknowledge(
                        CID, peer, pin.placements().get(peer).epoch(), observation, "", size))
                .map(Submission::of)
                .toList())
        .forEach(Outcome::orThrow);
  }

  @Test
  void aPinOnTwoPeersTakesFiveRoundsIncludingItsSize() {
    rounds.set(0);
    store
        .apply(
            new Command.Want(
                CID,
                RequestId.of(System.currentTimeMillis(), 1, 1),
                true,
                Samples.some(2, 2),
                Instant.EPOCH,
                Samples.on("a", "b"),
                null))
        .orThrow();
    bothReport(Observation.PINNED, 0);
    assertEquals(PinStatus.PINNED, pin().status());
    assertEquals(2, rounds.get());

    bothReport(Observation.PINNED, 1_024);
    assertEquals(1_024, pin().size());
    assertEquals(3, rounds.get());
    Invariants.check(store);

    rounds.set(0);
    store.apply(new Command.Release(CID, 1, null, Samples.on("a", "b"), null, null)).orThrow();
    bothReport(Observation.UNPINNED, 0);
    assertNull(store.pin(CID));
    assertEquals(2, rounds.get());
    Invariants.check(store);
  }
}
