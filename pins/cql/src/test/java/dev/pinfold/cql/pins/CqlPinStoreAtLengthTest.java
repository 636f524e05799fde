package dev.pinfold.cql.pins;

import org.junit.jupiter.api.Tag;

/// The CQL store keeps the contract at length, on one node.
@Tag("long")
class CqlPinStoreAtLengthTest extends CqlPinStoreTest {

  @Override
  protected boolean atLength() {
    return true;
  }
}
