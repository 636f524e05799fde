package dev.pinfold.feeds.webhooks;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.feeds.carrier.StatusLease;
import dev.pinfold.feeds.webhooks.MessageQueue.Health;
import dev.pinfold.feeds.webhooks.Subscriptions.Owned;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.Services;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the [EventCollector], the [AvailabilityCollector] and one [Sender] per webhook. Without
/// webhooks it only polls one registry record, as it does on a restored copy.
public final class Dispatcher implements AutoCloseable {

  private static final RecordTable<StatusLease.Stored<DispatcherStatus>> LEASES =
      RecordTable.of(RecordKind.WEBHOOK_LEASE, new TypeReference<>() {});

  private static final Logger LOG = System.getLogger(Dispatcher.class.getName());

  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration IDLE = Duration.ofSeconds(1);

  /// A remote store is polled at the full rate for this long after a change.
  private static final Duration BUSY = Duration.ofSeconds(10);

  private static final Duration KEY_POLL = Duration.ofSeconds(5);
  private static final Duration RELOAD = Duration.ofMinutes(10);
  private static final Duration FAILING_AFTER = Duration.ofHours(1);
  private static final Duration STALLED_AFTER = Duration.ofMinutes(1);
  private static final Duration LEASE = Duration.ofSeconds(20);
  private static final String LEASE_ID = "lease";
  private static final int DELETE_SEGMENTS = 16;

  private final Services services;
  private final Sender.Shared shared;
  private final Subscriptions subscriptions;
  private final Supplier<MovablePinStore> stores;
  private final Supplier<Serving.@Nullable Switch> switches;
  private final BooleanSupplier isShared;
  private final StatusLease<DispatcherStatus> lease;
  private final Clock clock;
  private final Interval busy;
  private final PeriodicTask task;
  private volatile DispatcherStatus status = DispatcherStatus.IDLE;
  private volatile long gapAt;
  private volatile @Nullable String keyAlert;

  // The remaining fields are changed only by the dispatcher's thread.
  private final Map<Integer, Owned> owned = new HashMap<>();
  private final Map<String, Sender> senders = new HashMap<>();

  /// The owners of removed webhooks, by webhook id.
  private final Map<String, Integer> removed = new HashMap<>();

  /// Null while this server does not dispatch.
  private @Nullable EventCollector collector;

  private @Nullable AvailabilityCollector availability;
  private long signals;
  private long reloadAt;
  private long secretsDueNanos = System.nanoTime();
  private long workedAt;

  /// @param stores supplies the active store
  /// @param switches supplies the last switch of a store migration, or null
  /// @param isShared whether other servers may be active on the same store
  public Dispatcher(
      Services services,
      Supplier<MovablePinStore> stores,
      Supplier<Serving.@Nullable Switch> switches,
      BooleanSupplier isShared,
      Transport transport,
      SecretCipher cipher,
      DeliveryPolicy policy) {
    Registry registry = services.registry();
    this.services = services;
    this.clock = services.clock();
    this.subscriptions = new Subscriptions(registry);
    this.shared =
        new Sender.Shared(
            registry,
            subscriptions,
            services.owners(),
            transport,
            cipher,
            policy,
            new DeliveryCounters(),
            new Seldom(),
            clock);
    this.stores = stores;
    this.switches = switches;
    this.isShared = isShared;
    this.lease =
        new StatusLease<>(
            () -> RecordKind.WEBHOOK_LEASE.get(registry, LEASE_ID),
            change ->
                Objects.requireNonNull(
                    RecordKind.WEBHOOK_LEASE.update(registry, LEASE_ID, change::apply)),
            LEASES,
            StatusLease.Timing.of(LEASE));
    this.busy = Interval.started(clock, BUSY);
    this.workedAt = clock.millis();
    this.task = new PeriodicTask("webhooks", this::step, this::failed);
  }

  public void start() {
    task.start();
  }

  /// Returns the most recent status, without blocking.
  public DispatcherStatus status() {
    return status;
  }

  /// Returns why this server cannot decrypt or encrypt stored secrets, or null. Does not block.
  public @Nullable String keyAlert() {
    return keyAlert;
  }

  public DeliveryCounters totals() {
    return shared.counters();
  }

  private Duration step() {
    if (collector == null) {
      refresh();
    }
    if (System.nanoTime() - secretsDueNanos >= 0) {
      checkSecrets();
    }
    DispatcherStatus elsewhere =
        owned.isEmpty() || services.work().restoreMark().isCopy()
            ? DispatcherStatus.IDLE
            : isShared.getAsBoolean() ? lease.claim(status) : null;
    if (elsewhere != null) {
      stopDispatching();
      status = elsewhere;
      workedAt = clock.millis();
      return idlePoll();
    }
    EventCollector running = collector;
    if (running == null) {
      running = new EventCollector(stores, switches, shared.registry(), new Running(), clock);
      collector = running;
      owned.values().forEach(this::startSenders);
    }
    boolean more = running.step();
    if (availability == null) {
      availability = new AvailabilityCollector(services, new Running());
    }
    more |= availability.step();
    deleteRemovedQueue();
    workedAt = clock.millis();
    status = summarize(null);
    if (more || running.hasAdvanced()) {
      busy.restart();
    }
    return more ? Duration.ZERO : isShared.getAsBoolean() && busy.isDue() ? idlePoll() : POLL;
  }

  private Duration idlePoll() {
    return isShared.getAsBoolean() ? stores.get().idlePollInterval() : IDLE;
  }

  private void checkSecrets() {
    SecretConversion.Result result =
        new SecretConversion(subscriptions, shared.cipher())
            .run(owned.values().stream().flatMap(each -> each.webhooks().stream()).toList());
    keyAlert = result.alert();
    // A server without health counts cannot send availability events.
    lease.standBy(result.lacksKey() || !services.health().isEnabled());
    secretsDueNanos = System.nanoTime() + (result.more() ? 0 : KEY_POLL.toNanos());
  }

  private Duration failed(Exception e) {
    availability = null;
    if (!task.isStopped()) {
      shared
          .seldom()
          .say(
              "dispatcher",
              more ->
                  LOG.log(
                      Logger.Level.WARNING,
                      "cannot collect webhook events; retrying: " + TaskStatus.reason(e) + more,
                      TaskStatus.trace(e)));
    }
    if (!owned.isEmpty() && clock.millis() - workedAt >= STALLED_AFTER.toMillis()) {
      status = summarize(Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
    return IDLE;
  }

  /// Loads the webhooks of the owners that were signaled, or occasionally of all owners.
  private void refresh() {
    Subscriptions.Signals now = subscriptions.signals();
    long count = now.count() - signals;
    List<Integer> recent = now.owners();
    boolean overrun = count < 0 || count > recent.size();
    if (overrun || clock.millis() >= reloadAt) {
      Map<Integer, Owned> all = subscriptions.all();
      owned.keySet().forEach(owner -> all.putIfAbsent(owner, Owned.NONE));
      all.forEach((owner, stored) -> {
        if (overrun || !stored.equals(owned.get(owner))) {
          apply(owner, stored);
        }
      });
      reloadAt = clock.millis() + RELOAD.toMillis();
    }
    if (!overrun) {
      for (int owner : Set.copyOf(recent.subList(recent.size() - (int) count, recent.size()))) {
        apply(owner, subscriptions.of(owner));
      }
    }
    signals = now.count();
  }

  private void apply(int owner, Owned stored) {
    Owned before = stored.equals(Owned.NONE) ? owned.remove(owner) : owned.put(owner, stored);
    for (Webhook old : before == null ? List.<Webhook>of() : before.webhooks()) {
      if (stored.webhooks().stream().noneMatch(each -> each.id().equals(old.id()))) {
        Sender sender = senders.remove(old.id());
        if (sender != null) {
          sender.close();
        }
      }
    }
    stored.removed().forEach(id -> removed.put(id, owner));
    if (collector != null) {
      startSenders(stored);
    }
  }

  private void startSenders(Owned stored) {
    for (Webhook webhook : stored.webhooks()) {
      Sender sender = senders.get(webhook.id());
      if (sender == null) {
        sender = new Sender(shared, webhook);
        senders.put(webhook.id(), sender);
        sender.start();
      } else {
        sender.resume(webhook);
      }
    }
  }

  private void deleteRemovedQueue() {
    Map.Entry<String, Integer> next = removed.entrySet().stream().findAny().orElse(null);
    if (next != null
        && new MessageQueue(shared.registry(), next.getKey()).delete(DELETE_SEGMENTS)) {
      subscriptions.forget(next.getValue(), next.getKey());
      removed.remove(next.getKey());
    }
  }

  private DispatcherStatus summarize(@Nullable String stalled) {
    long longAgo = clock.millis() - FAILING_AFTER.toMillis();
    List<Health> enabled =
        senders.values().stream()
            .filter(sender -> sender.webhook().enabled())
            .map(Sender::health)
            .toList();
    return new DispatcherStatus(
        enabled.size(),
        senders.size() - enabled.size(),
        enabled.stream()
            .filter(each -> each.pending() > 0)
            .filter(each -> each.failingSince() != 0 && each.failingSince() <= longAgo)
            .count(),
        enabled.stream().filter(each -> each.dropped() > each.announced()).count(),
        enabled.stream().mapToLong(Health::pending).sum(),
        gapAt,
        stalled);
  }

  private final class Running implements EventCollector.Recipients {
    @Override
    public void refresh() {
      Dispatcher.this.refresh();
    }

    @Override
    public Stream<Webhook> all() {
      return owned.keySet().stream().flatMap(owner -> of(owner).stream());
    }

    @Override
    public List<Webhook> of(int owner) {
      return owned.getOrDefault(owner, Owned.NONE).webhooks().stream()
          .filter(Webhook::enabled)
          .toList();
    }

    @Override
    public void enqueue(Webhook webhook, List<Message> messages) {
      Objects.requireNonNull(senders.get(webhook.id())).enqueue(messages);
      if (messages.getFirst().type().equals(EventType.EVENTS_MISSED.word())) {
        gapAt = clock.millis();
      }
    }
  }

  private void stopDispatching() {
    collector = null;
    availability = null;
    senders.values().forEach(Sender::cancel);
    senders.values().forEach(Sender::close);
    senders.clear();
    lease.release();
  }

  @Override
  public void close() {
    task.close();
    try {
      stopDispatching();
    } catch (ProblemException e) {
      LOG.log(Logger.Level.WARNING, "cannot release the webhook lease; it will expire", e);
    }
  }
}
