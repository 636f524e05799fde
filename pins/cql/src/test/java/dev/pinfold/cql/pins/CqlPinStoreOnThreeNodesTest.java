package dev.pinfold.cql.pins;

import dev.pinfold.pins.testkit.ServiceContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/// Runs the contract with large sizes on three replicas with a quorum of two, as in production.
@Tag("cassandra")
@Tag("long")
class CqlPinStoreOnThreeNodesTest extends CqlPinStoreContract {

  private static final Cluster CLUSTER = Cluster.of("contract");

  CqlPinStoreOnThreeNodesTest() {
    super(CLUSTER);
  }

  @Override
  protected boolean atLength() {
    return true;
  }

  @Nested
  class Services extends ServiceContract {
    Services() {
      super(CqlPinStoreOnThreeNodesTest.this);
    }
  }
}
