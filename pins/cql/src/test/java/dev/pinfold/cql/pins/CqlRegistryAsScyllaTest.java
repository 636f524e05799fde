package dev.pinfold.cql.pins;

import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.scylla.AsScylla;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.testkit.RegistryContract;
import org.junit.jupiter.api.Tag;

/// The CQL registry keeps the contract when the database behaves like ScyllaDB.
@Tag("cassandra")
@Tag("contracts")
class CqlRegistryAsScyllaTest extends RegistryContract {

  private final Cql cql = AsScylla.cql();

  @Override
  protected Registry open() {
    Emptying.empty(cql, "registry");
    return new CqlRegistry(cql);
  }

  @Override
  protected Registry reopen() {
    return new CqlRegistry(cql);
  }
}
