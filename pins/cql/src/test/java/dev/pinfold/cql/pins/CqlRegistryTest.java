package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.RegistryContract;
import java.time.Clock;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cassandra")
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

  @Test
  void list_cachedAndThenChangedByAnotherServer_isExact() {
    try (CqlPinStore other =
        CqlPinStore.open(cql, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "other")) {
      assertEquals(Set.of(), store.registry().list("jobs", "", 9).keySet());
      other.registry().put("jobs", "a", new byte[] {'1'});
      assertEquals(Set.of("a"), store.registry().list("jobs", "", 9).keySet());
      other.registry().remove("jobs", "a");
      assertEquals(Set.of(), store.registry().list("jobs", "", 9).keySet());
    }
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
