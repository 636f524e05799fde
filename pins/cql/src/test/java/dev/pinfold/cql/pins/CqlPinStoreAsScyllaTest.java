package dev.pinfold.cql.pins;

import dev.pinfold.pins.testkit.ServiceContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/// The CQL store keeps the contract when the database behaves like ScyllaDB.
@Tag("cassandra")
@Tag("contracts")
class CqlPinStoreAsScyllaTest extends CqlPinStoreContract {

  private static final Cluster CLUSTER = Cluster.asScylla();

  CqlPinStoreAsScyllaTest() {
    super(CLUSTER);
  }

  /// Only long histories reach every kind of conflict. The soak run has the large sizes of the
  /// other sections, in [CqlPinStoreAtLengthTest].
  @Override
  protected boolean atLength(String section) {
    return section.equals("Linearizability");
  }

  @Nested
  @Tag("long")
  class Services extends ServiceContract {
    Services() {
      super(CqlPinStoreAsScyllaTest.this);
    }
  }
}
