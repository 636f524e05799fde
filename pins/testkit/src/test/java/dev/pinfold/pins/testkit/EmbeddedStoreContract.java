package dev.pinfold.pins.testkit;

import dev.pinfold.documents.Database;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Objects;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/// The store contract for the embedded store.
abstract class EmbeddedStoreContract extends PinStoreContract {

  @TempDir Path directory;

  private RetryPolicy retries;
  private Clock clock;
  private Database opened;

  @Override
  protected PinStore open(RetryPolicy policy, Clock time) {
    retries = policy;
    clock = time;
    return open();
  }

  @Override
  protected PinStore reopen(PinStore store) {
    store.close();
    return open();
  }

  @Override
  protected void subscribe(int owner) {
    new DocumentRegistry(opened)
        .put("webhooks", Integer.toString(owner), "{}".getBytes(StandardCharsets.UTF_8));
  }

  Database database() {
    return Database.open(directory);
  }

  private PinStore open() {
    opened = database();
    return new DocumentPinStore(
        opened, new PinRules(Objects.requireNonNull(retries)), Objects.requireNonNull(clock));
  }

  @Nested
  class Reconciling extends ReconcilerCases {
    Reconciling() {
      super(EmbeddedStoreContract.this);
    }
  }
}
