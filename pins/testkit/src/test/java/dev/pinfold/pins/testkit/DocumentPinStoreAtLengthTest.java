package dev.pinfold.pins.testkit;

import org.junit.jupiter.api.Tag;

/// Runs the store contract with large sizes on the embedded store.
@Tag("contracts")
class DocumentPinStoreAtLengthTest extends DocumentPinStoreTest {

  @Override
  protected boolean atLength() {
    return true;
  }
}
