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

  /// Only the large sizes reach the limit of a batch and every kind of conflict. The soak run has
  /// them for all sections, in [CqlPinStoreAtLengthTest].
  @Override
  protected boolean atLength(String section) {
    return section.equals("Batches") || section.equals("Linearizability");
  }
}
