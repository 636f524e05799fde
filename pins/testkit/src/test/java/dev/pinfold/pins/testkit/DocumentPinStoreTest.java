package dev.pinfold.pins.testkit;

import org.junit.jupiter.api.Nested;

/// Runs the contracts of the store and the services on the embedded store.
class DocumentPinStoreTest extends EmbeddedStoreContract {

  @Nested
  class Services extends ServiceContract {
    Services() {
      super(DocumentPinStoreTest.this);
    }
  }
}
