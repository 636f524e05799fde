package dev.pinfold.cql.pins;

import dev.pinfold.pins.testkit.ServiceContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/// The CQL store keeps the contract, on one node.
@Tag("cassandra")
@Tag("scylladb")
@Tag("contracts")
class CqlPinStoreTest extends CqlPinStoreContract {

  private static final Cluster CLUSTER = Cluster.one();

  CqlPinStoreTest() {
    super(CLUSTER);
  }

  @Nested
  class Services extends ServiceContract {
    Services() {
      super(CqlPinStoreTest.this);
    }
  }
}
