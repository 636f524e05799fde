package dev.pinfold.pins.testkit;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/// Runs the store contract with large sizes on the embedded store, and the sections of the
/// [ServiceContract] that have large sizes.
@Tag("contracts")
class DocumentPinStoreAtLengthTest extends EmbeddedStoreContract {

  @Override
  protected boolean atLength() {
    return true;
  }

  @Nested
  class Reports extends ReportsContract {
    Reports() {
      super(DocumentPinStoreAtLengthTest.this);
    }
  }

  @Nested
  class Health extends HealthContract {
    Health() {
      super(DocumentPinStoreAtLengthTest.this);
    }
  }
}
