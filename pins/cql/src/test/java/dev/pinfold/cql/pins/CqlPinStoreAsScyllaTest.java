package dev.pinfold.cql.pins;

import org.junit.jupiter.api.Tag;

/// The CQL store keeps the contract when the database behaves like ScyllaDB.
@Tag("cassandra")
@Tag("contracts")
class CqlPinStoreAsScyllaTest extends CqlPinStoreContract {

  private static final Cluster CLUSTER = Cluster.asScylla();

  CqlPinStoreAsScyllaTest() {
    super(CLUSTER);
  }
}
