package dev.pinfold.pins.testkit;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.RetryPolicy;
import java.time.Clock;
import org.junit.jupiter.api.Nested;

/// The contract tests that every [PinStore] must pass. To run them, write a subclass that opens the
/// store:
///
/// ```java
/// class DocumentPinStoreTest extends PinStoreContract {
///   @TempDir Path directory;
///
///   @Override
///   protected PinStore open(RetryPolicy retries, Clock clock) { … }
///
///   @Override
///   protected PinStore reopen(PinStore store) { … }
/// }
/// ```
///
/// After each test, [Invariants] verifies all counts, lists and queues. [ServiceContract] tests the
/// services on top of a store.
///
/// By default, the tests use small sizes and short histories. A subclass with the tag `contracts`
/// overrides [#atLength()] to run them with large ones.
public abstract class PinStoreContract {

  /// Opens a store that is empty. Called once for each instance of this class.
  protected abstract PinStore open(RetryPolicy retries, Clock clock);

  /// Closes the store that [#open] gave, and opens what it has kept, with the same policy and
  /// clock.
  protected abstract PinStore reopen(PinStore store);

  /// Gives an owner a webhook record, if the open store needs one to record the owner's events.
  protected void subscribe(int owner) {}

  /// Whether clauses are tried with large sizes, many repetitions and long histories.
  protected boolean atLength() {
    return false;
  }

  /// Returns whether the nested class with this simple name uses the large sizes.
  protected boolean atLength(String section) {
    return atLength();
  }

  @Nested
  class Statuses extends StatusesContract {
    Statuses() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Requests extends RequestsContract {
    Requests() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Placements extends PlacementsContract {
    Placements() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Reconciliation extends ReconciliationContract {
    Reconciliation() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Batches extends BatchesContract {
    Batches() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Operations extends OperationsContract {
    Operations() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Lists extends ListsContract {
    Lists() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Queues extends QueuesContract {
    Queues() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Histories extends HistoriesContract {
    Histories() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class RequestEvents extends RequestEventsContract {
    RequestEvents() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Moves extends MovesContract {
    Moves() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class PopularCid extends PopularCidContract {
    PopularCid() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class StoredBytes extends UsageContract {
    StoredBytes() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Concurrency extends ConcurrencyContract {
    Concurrency() {
      super(PinStoreContract.this);
    }
  }

  @Nested
  class Linearizability extends LinearizabilityContract {
    Linearizability() {
      super(PinStoreContract.this);
    }
  }
}
