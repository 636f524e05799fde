package dev.pinfold.pins.testkit;

import org.junit.jupiter.api.Nested;

/// The contract tests of the services that run on a store. To run them, nest a subclass in the
/// store's [PinStoreContract].
///
/// The services use only operations that the store's contract covers. These tests therefore run
/// once on each implementation, and on its other configurations only in the soak run.
public abstract class ServiceContract {
  private final PinStoreContract store;

  protected ServiceContract(PinStoreContract store) {
    this.store = store;
  }

  @Nested
  class Replacements extends ReplacementsContract {
    Replacements() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Classes extends ClassesContract {
    Classes() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class QuotaRaces extends QuotaRacesContract {
    QuotaRaces() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Reports extends ReportsContract {
    Reports() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Tracking extends TrackingContract {
    Tracking() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Repairs extends RepairsContract {
    Repairs() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Tiers extends TiersContract {
    Tiers() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Health extends HealthContract {
    Health() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Ledger extends LedgerContract {
    Ledger() {
      super(ServiceContract.this.store);
    }
  }

  @Nested
  class Gateway extends GatewayContract {
    Gateway() {
      super(ServiceContract.this.store);
    }
  }
}
