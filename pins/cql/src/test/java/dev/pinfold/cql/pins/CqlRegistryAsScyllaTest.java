package dev.pinfold.cql.pins;

import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.scylla.AsScylla;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.RegistryContract;
import java.time.Clock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/// The CQL registry keeps the contract when the database behaves like ScyllaDB.
@Tag("cassandra")
@Tag("contracts")
class CqlRegistryAsScyllaTest extends RegistryContract {

  private final Cql cql = AsScylla.cql();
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
