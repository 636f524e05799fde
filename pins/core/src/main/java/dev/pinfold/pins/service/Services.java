package dev.pinfold.pins.service;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.classes.ClassAlerts;
import dev.pinfold.pins.classes.ClassChanges;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.classes.PolicyWatch;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.quotas.UploadReservations;
import dev.pinfold.pins.requests.PresetRequests;
import dev.pinfold.pins.tiers.TierChanges;
import dev.pinfold.pins.tiers.TierSchedule;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;

/// The services of one store, wired together. None of them starts a thread.
public record Services(
    PinService pins,
    RequestSearch search,
    Owners owners,
    Departures departures,
    Sessions sessions,
    Peers peers,
    PeerWork work,
    Sweeps sweeps,
    GarbageCollections collections,
    AuditLog audit,
    History history,
    Registry registry,
    ServiceSettings settings,
    Clock clock) {

  /// Makes them.
  ///
  /// @param cache keeps owners and tokens
  /// @param eventsKept how long it is kept who changed what
  public static Services over(
      PinStore store,
      Registry registry,
      ReadCache cache,
      ServiceSettings settings,
      Duration eventsKept,
      Clock clock,
      SecureRandom random) {
    Owners owners = new Owners(registry, cache, clock, random);
    Peers peers = new Peers(registry, settings, clock);
    PinService pins = new PinService(store, peers, settings, clock, random);
    Sweeps sweeps = new Sweeps(pins, peers, registry);
    return new Services(
        pins,
        new RequestSearch(store, owners),
        owners,
        new Departures(pins, owners, registry, clock),
        new Sessions(registry, owners.tokens(), clock, random),
        peers,
        new PeerWork(pins, peers, sweeps, new RestoreMark(registry), settings, clock),
        sweeps,
        new GarbageCollections(registry, clock, pins.wiring().arrivals()::requestHeartbeat),
        new AuditLog(registry, eventsKept, clock, random),
        new History(store, pins.wiring().writer(), clock),
        registry,
        settings,
        clock);
  }

  /// The store, for reading.
  public PinStore store() {
    return pins.wiring().store();
  }

  /// Returns the clock by which everything in this store expires.
  public ConfirmedClock confirmedClock() {
    return pins.confirmedClock();
  }

  /// Returns the owners' limits on stored bytes.
  public ByteQuotas byteQuotas() {
    return pins.wiring().byteQuotas();
  }

  /// Returns the quota that unfinished resumable uploads have reserved.
  public UploadReservations uploadReservations() {
    return pins.wiring().uploadReservations();
  }

  /// Returns the requests that were removed because of a byte quota.
  public QuotaFailures quotaFailures() {
    return pins.wiring().quotaFailures();
  }

  /// Returns the channel for reporting exceeded quotas.
  public QuotaEvents quotaEvents() {
    return pins.wiring().quotaEvents();
  }

  /// Returns the owners' storage classes.
  public OwnerClasses classes() {
    return pins.wiring().classes();
  }

  /// Returns the internal service that creates the requests of tracked names.
  public PresetRequests presetRequests() {
    return pins.wiring().presets();
  }

  /// Returns the service that moves requests between tiers.
  public TierChanges tierChanges() {
    return new TierChanges(
        classes(),
        store(),
        registry,
        pins.wiring().writer(),
        peers::candidates,
        sweeps.reconciler().triggers(),
        clock);
  }

  /// Returns the alerts about storage classes and failure domains.
  public ClassAlerts classAlerts() {
    return pins.wiring().classAlerts();
  }

  /// Returns the health of the pins. [#housekeeping] keeps its counts current.
  public HealthMonitor health() {
    return pins.wiring().health();
  }

  /// Makes what does their periodic work, not yet started.
  public Housekeeping housekeeping() {
    return new Housekeeping(
        pins,
        peers,
        sweeps,
        settings,
        clock,
        new ClockWatch(peers, work, sweeps, settings, clock)::step,
        () -> audit.forget(confirmedClock().now()),
        () -> confirmedClock().isConfirmed() && sessions.forget(),
        work.restoreMark()::step,
        work.sizeDisputes()::step,
        work.space()::step,
        work.estimates()::step,
        departures::step,
        new ClassChanges(
                classes(),
                registry,
                store(),
                pins.wiring().writer(),
                peers::candidates,
                sweeps::visitOwner,
                peers::olderWrite,
                clock)
            ::step,
        new PolicyWatch(registry, settings.allocateBy(), peers::topology, sweeps::visitAll, clock)
            ::step,
        classAlerts()::step,
        new TierSchedule(tierChanges(), store(), registry, clock)::step,
        history::step,
        sweeps.reconciler()::countHealth);
  }
}
