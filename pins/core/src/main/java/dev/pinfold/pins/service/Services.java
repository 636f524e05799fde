package dev.pinfold.pins.service;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.classes.ClassAlerts;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.quotas.ByteLimits;
import dev.pinfold.pins.quotas.FetchLimits;
import dev.pinfold.pins.quotas.QuotaChecks;
import dev.pinfold.pins.quotas.Quotas;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.quotas.RootMeasurements;
import dev.pinfold.pins.quotas.SizeDisputes;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.requests.PresetRequests;
import dev.pinfold.pins.requests.RequestIds;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.requests.SpecRules;
import dev.pinfold.pins.space.FleetSpace;
import dev.pinfold.pins.space.SpaceEstimates;
import dev.pinfold.pins.tiers.TierChanges;
import dev.pinfold.pins.work.Arrivals;
import dev.pinfold.pins.work.DeniedWork;
import dev.pinfold.pins.work.EvidenceRequests;
import dev.pinfold.pins.work.PinWriter;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/// The services of one store. [#over] is the only place that wires them together, and none of them
/// starts a thread.
///
/// @param store for reading; all changes pass through `writer`
/// @param confirmedClock the clock by which everything in the store expires
public record Services(
    PinStore store,
    Registry registry,
    Ranges ranges,
    ServiceSettings settings,
    Clock clock,
    ConfirmedClock confirmedClock,
    PinWriter writer,
    Arrivals arrivals,
    Pacer pacer,
    Owners owners,
    Peers peers,
    OwnerClasses classes,
    ClassAlerts classAlerts,
    Reservations reservations,
    ByteQuotas byteQuotas,
    QuotaFailures quotaFailures,
    QuotaEvents quotaEvents,
    Retentions retentions,
    HealthMonitor health,
    PinService pins,
    PinRecovery recovery,
    Reconciler reconciler,
    PeerWork work,
    RequestSearch search,
    Departures departures,
    Sessions sessions,
    GarbageCollections collections,
    AuditLog audit,
    History history) {

  /// Creates the services.
  ///
  /// @param cache caches owners and tokens
  /// @param eventsKept the retention of the audit log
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
    ConfirmedClock confirmed =
        new ConfirmedClock(registry, clock, peers.lastSeen(), settings.heartbeat().multipliedBy(3));
    Ranges ranges = new Ranges(store, registry, clock);
    Arrivals arrivals = new Arrivals();
    PinWriter writer = new PinWriter(store, arrivals, peers::allocator, peers::recordMissing);
    Pacer pacer = new Pacer(writer::requestNanos, System.nanoTime());

    // The side of the owners.
    SpecRules specs = new SpecRules(settings.replicationMin(), settings.replicationMax());
    OwnerClasses classes = new OwnerClasses(registry, peers::classes, specs, clock);
    EvidenceRequests evidence =
        new EvidenceRequests(
            arrivals, peers::confirmations, peers.checks()::requestUnlessPending, clock);
    Retentions retentions =
        new Retentions(
            writer, store, evidence, peers::confirmations, new NameRecords(registry), clock);
    writer.listen(retentions::pinChanged);
    Reservations uploads = new Reservations(registry, clock);
    ByteLimits limits = new ByteLimits(registry, store, uploads, clock);
    QuotaEvents quotaEvents = new QuotaEvents();
    QuotaFailures quotaFailures = new QuotaFailures(registry, clock);
    ByteQuotas byteQuotas =
        new ByteQuotas(limits, uploads, registry, store, quotaEvents, writer, retentions);
    QuotaChecks quotaChecks =
        new QuotaChecks(
            writer,
            store,
            limits,
            retentions,
            peers::isAvailable,
            (peer, pin) -> {
              peers.checks().requestUnlessPending(new ReplicaCheck(peer, false), List.of(pin));
              arrivals.requestHeartbeat(peer);
            },
            byteQuotas::report,
            clock);
    RootMeasurements roots =
        new RootMeasurements(
            writer,
            store,
            peers::isAvailable,
            (peer, pin) -> {
              peers.checks().request(peer, pin.cid(), pin.mode());
              arrivals.requestHeartbeat(peer);
            },
            quotaChecks,
            clock);
    retentions.listenToMarkers(marker -> {
      if (marker.id().isQuotaCheck()) {
        quotaChecks.review(marker.cid());
      } else if (marker.id().blockBytes() == 0) {
        roots.request(marker.cid());
      }
    });
    PinService pins =
        new PinService(
            store,
            writer,
            peers,
            new RequestIds(clock, random),
            specs,
            classes,
            new Quotas(store, uploads),
            uploads,
            byteQuotas,
            quotaEvents,
            retentions,
            evidence,
            confirmed,
            clock);
    PinRecovery recovery = new PinRecovery(pins, store, arrivals, peers);
    Departures departures =
        new Departures(
            store, writer, classes, retentions, byteQuotas, owners, registry, ranges, clock);
    departures.onRemoval(quotaFailures::removeAll);

    // The side of the peers.
    RestoreMark mark = new RestoreMark(registry);
    HealthMonitor health =
        new HealthMonitor(
            store, registry, ranges, () -> peers.confirmations().counted(), peers::topology, clock);
    Reconciler reconciler =
        new Reconciler(
            store,
            writer,
            arrivals,
            health,
            registry,
            ranges,
            new PeerFleet(peers, store),
            pacer,
            clock);
    SizeDisputes disputes =
        new SizeDisputes(
            writer,
            store,
            registry,
            peers::isAvailable,
            recovery::verify,
            byteQuotas::report,
            clock);
    PeerWork work =
        new PeerWork(
            store,
            writer,
            arrivals,
            peers,
            new DeniedWork(store, pins::isDenied),
            new FleetSpace(peers.fleet(mark), store, writer, registry, ranges, health, clock),
            new SpaceEstimates(
                store, writer, registry, peers.fleet(mark), reconciler.triggers()::visitAll, clock),
            disputes,
            new FetchLimits(
                writer,
                store,
                limits,
                disputes,
                quotaChecks,
                byteQuotas::report,
                retentions,
                clock),
            roots,
            retentions,
            reconciler,
            mark,
            settings,
            clock);
    return new Services(
        store,
        registry,
        ranges,
        settings,
        clock,
        confirmed,
        writer,
        arrivals,
        pacer,
        owners,
        peers,
        classes,
        new ClassAlerts(registry, store, peers::candidates, settings.replicationMin(), clock),
        uploads,
        byteQuotas,
        quotaFailures,
        quotaEvents,
        retentions,
        health,
        pins,
        recovery,
        reconciler,
        work,
        new RequestSearch(store, owners),
        departures,
        new Sessions(registry, owners.tokens(), clock, random),
        new GarbageCollections(registry, clock, arrivals::requestHeartbeat),
        new AuditLog(registry, eventsKept, clock, random),
        new History(store, writer, clock));
  }

  /// Returns the internal service that creates the requests of tracked names.
  public PresetRequests presetRequests() {
    return pins.presets();
  }

  /// Returns the service that moves requests between tiers.
  public TierChanges tierChanges() {
    return new TierChanges(
        classes, store, registry, ranges, writer, peers::candidates, reconciler.triggers(), clock);
  }

  /// Creates the background tasks, without starting them.
  public Housekeeping housekeeping() {
    return new Housekeeping(this);
  }
}
