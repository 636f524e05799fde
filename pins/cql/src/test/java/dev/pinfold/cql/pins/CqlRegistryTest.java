package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.Problem;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.RegistryContract;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cassandra")
@Tag("scylladb")
class CqlRegistryTest extends RegistryContract {

  private final Cql cql = SharedKeyspace.cql();
  private CqlPinStore store;

  @Override
  protected Registry open() {
    Emptying.empty(cql);
    return openStore();
  }

  private Registry openStore() {
    store = CqlPinStore.open(cql, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "test");
    return store.registry();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jobs", "peers", "servers"})
  void list_changedByAnotherServer_isExact(String kind) {
    try (CqlPinStore other =
        CqlPinStore.open(cql, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "other")) {
      assertEquals(Set.of(), store.registry().list(kind, "", 9).keySet());
      other.registry().put(kind, "a", new byte[] {'1'});
      assertEquals(Set.of("a"), store.registry().list(kind, "", 9).keySet());
      other.registry().remove(kind, "a");
      assertEquals(Set.of(), store.registry().list(kind, "", 9).keySet());
    }
  }

  @Test
  void list_packsInOrderedPartitions_returnsEachOnceInOrder() {
    Random random = new Random(129);
    TreeSet<String> ids = new TreeSet<>(List.of("-", "000", "002", "0020", "ffe", "fff0", "z"));
    for (int i = 0; i < 60; i++) {
      ids.add("%08x".formatted(random.nextInt()));
      ids.add("7a1%05x".formatted(random.nextInt(1 << 20)));
    }
    ids.forEach(id -> store.registry().put("content-packs", id, new byte[] {'1'}));
    for (int page : new int[] {1, 25, 500}) {
      List<String> listed = new ArrayList<>();
      while (listed.addAll(
          store
              .registry()
              .list("content-packs", listed.isEmpty() ? "" : listed.getLast(), page)
              .keySet())) {
        assertEquals(0, listed.size() < ids.size() ? listed.size() % page : 0);
      }
      assertEquals(List.copyOf(ids), listed);
    }
    assertEquals(
        ids.subSet("7a", "7b"), store.registry().list("content-packs", "7a", "", 500).keySet());
  }

  @Test
  void listByPrefixReadsOnlyItsOwnRows() {
    for (int i = 10; i < 50; i++) {
      store.registry().put("server", "r" + i, new byte[] {'1'});
    }
    Thread caller = Thread.currentThread();
    AtomicInteger rows = new AtomicInteger();
    Cql counting =
        (Cql)
            Proxy.newProxyInstance(
                Cql.class.getClassLoader(),
                new Class<?>[] {Cql.class},
                (_, method, arguments) -> {
                  Object result = method.invoke(cql, arguments);
                  if (method.getName().equals("all") && Thread.currentThread().equals(caller)) {
                    ((List<?>) result)
                        .stream()
                            .flatMap(bucket -> ((List<?>) bucket).stream())
                            .filter(row -> ((Row) row).getColumnDefinitions().contains("json"))
                            .forEach(_ -> rows.incrementAndGet());
                  }
                  return result;
                });
    try (CqlPinStore other =
        CqlPinStore.open(counting, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "other")) {
      rows.set(0);

      assertEquals(10, other.registry().list("server", "r2", "", 1_000).size());
      assertEquals(10, rows.get());
    }
  }

  @Test
  void update_timedOutAttemptArrivesBeforeTheRetry_changesTheRecordOnce() {
    store.registry().put("server", "count", new byte[] {'1'});
    AtomicReference<Statement<?>> delayed = new AtomicReference<>();
    try (CqlPinStore other = openDelaying(delayed)) {
      byte[] result =
          other
              .registry()
              .update(
                  "server",
                  "count",
                  old -> {
                    if (delayed.get() != null) {
                      assertFalse(cql.decide(delayed.get()).orThrow());
                    }
                    return new byte[] {(byte) (old[0] + 1)};
                  });

      assertNotNull(delayed.get());
      assertEquals('2', result[0]);
      assertEquals('2', store.registry().get("server", "count")[0]);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"tokens", "content-index"})
  void put_timedOutCreationArrivesAfterTheRemoval_leavesTheRecordRemoved(String kind) {
    AtomicReference<Statement<?>> delayed = new AtomicReference<>();
    try (CqlPinStore other = openDelaying(delayed)) {
      other.registry().put(kind, "revoked", new byte[] {'1'});
      assertTrue(store.registry().remove(kind, "revoked"));

      assertFalse(cql.decide(delayed.get()).orThrow());

      assertNull(store.registry().get(kind, "revoked"));
      assertEquals(Map.of(), store.registry().scan(kind, KeyRange.ALL, null, 10).records());
    }
  }

  /// Opens a store in which this thread's first change of a record times out without being sent.
  private CqlPinStore openDelaying(AtomicReference<Statement<?>> delayed) {
    Thread caller = Thread.currentThread();
    AtomicBoolean armed = new AtomicBoolean();
    Cql stalling =
        (Cql)
            Proxy.newProxyInstance(
                Cql.class.getClassLoader(),
                new Class<?>[] {Cql.class},
                (_, method, arguments) -> {
                  if (Thread.currentThread().equals(caller)
                      && method.getName().equals("decide")
                      && armed.getAndSet(false)) {
                    delayed.set((Statement<?>) arguments[0]);
                    return new Decision.Unknown(
                        Problem.of(Problem.Kind.UNAVAILABLE, "store_timeout", "timed out"));
                  }
                  return method.invoke(cql, arguments);
                });
    CqlPinStore opened =
        CqlPinStore.open(stalling, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "other");
    armed.set(true);
    return opened;
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  @Override
  protected Registry reopen() {
    store.close();
    return openStore();
  }
}
