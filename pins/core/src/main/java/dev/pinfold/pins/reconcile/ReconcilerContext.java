package dev.pinfold.pins.reconcile;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.work.Arrivals;
import dev.pinfold.pins.work.PinWriter;
import java.time.InstantSource;

/// The objects that the sweeps, the queue and the rebalance share.
record ReconcilerContext(
    PinStore store,
    HealthMonitor health,
    PinWriter writer,
    Arrivals arrivals,
    Fleet fleet,
    SweepParts parts,
    PinQueue pins,
    Transfers transfers,
    ModeChanges modes,
    Pacer pacer,
    InstantSource clock) {}
