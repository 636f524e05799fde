package dev.pinfold.pins.testkit;

import dev.pinfold.documents.Database;
import org.junit.jupiter.api.Tag;

/// Runs the store contract on an embedded store that has not switched to format 5.
@Tag("contracts")
class OldFormatPinStoreTest extends DocumentPinStoreTest {
  @Override
  Database database() {
    return OldFormat.keep(super.database());
  }
}
