package dev.pinfold.feeds.webhooks;

import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.feeds.webhooks.MessageQueue.Health;
import dev.pinfold.feeds.webhooks.Subscriptions.Owned;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.PerRange;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.Services;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs an [EventCollector] and the [Sender]s for the owners in this server's ranges, and an
/// [AvailabilityCollector] for each range whose health it counts. Without webhooks it only polls
/// one registry record, as it does on a restored copy.
public final class Dispatcher implements AutoCloseable {

  private static final Ranges.Topic<DispatcherStatus> TOPIC =
      new Ranges.Topic<>("webhooks", DispatcherStatus.class);

  private static final Logger LOG = System.getLogger(Dispatcher.class.getName());

  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration IDLE = Duration.ofSeconds(1);

  /// A remote store is polled at the full rate for this long after a change.
  private static final Duration BUSY = Duration.ofSeconds(10);

  private static final Duration KEY_POLL = Duration.ofSeconds(5);
  private static final Duration RELOAD = Duration.ofMinutes(10);
  private static final Duration FAILING_AFTER = Duration.ofHours(1);
  private static final Duration STALLED_AFTER = Duration.ofMinutes(1);
  private static final int LOCKED_MAX = 1_000;

  private static final int DELETE_SEGMENTS = 16;

  private final Services services;
  private final Sender.Shared shared;
  private final Subscriptions subscriptions;
  private final Supplier<MovablePinStore> stores;
  private final Supplier<Serving.@Nullable Switch> switches;
  private final Ranges ranges;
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

  /// Some owners in any range with a secret that this server cannot decrypt.
  private final Map<Integer, Owned> locked = new HashMap<>();

  /// The webhooks that the current step has read of owners in other ranges.
  private final Map<Integer, Owned> foreign = new HashMap<>();

  private final Map<KeyRange, EventCollector> collectors = new HashMap<>();
  private final PerRange<AvailabilityCollector> availability;
  private List<KeyRange> held = List.of();

  /// The held ranges that have had a webhook since the last reload.
  private final Set<KeyRange> usedRanges = new HashSet<>();

  /// Whether any owner has webhooks.
  private boolean used;

  private long signals;
  private long reloadAt;
  private long secretsDueNanos = System.nanoTime();
  private long workedAt;

  /// @param stores supplies the active store
  /// @param switches supplies the last switch of a store migration, or null

  public Dispatcher(
      Services services,
      Supplier<MovablePinStore> stores,
      Supplier<Serving.@Nullable Switch> switches,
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
    this.ranges = services.ranges();
    this.availability =
        new PerRange<>(
            ranges,
            Duty.HEALTH,
            range -> new AvailabilityCollector(services, range, new Running()));
    ranges.publish(TOPIC, () -> status);

    this.busy = Interval.started(clock, BUSY);
    this.workedAt = clock.millis();
    this.task = new PeriodicTask("webhooks", this::step, this::failed);
  }

  public void start() {
    ranges.offer(Duty.WEBHOOKS, true);
    task.start();
  }

  /// Returns the most recent status of all servers, without blocking.
  public DispatcherStatus status() {
    return ranges.others(TOPIC).stream().reduce(status, DispatcherStatus::plus);
  }

  /// Returns why this server cannot decrypt or encrypt stored secrets, or null. Does not block.
  public @Nullable String keyAlert() {
    return keyAlert;
  }

  public DeliveryCounters totals() {
    return shared.counters();
  }

  private Duration step() {
    boolean suspended =
        services.work().restoreMark().isCopy()
            || (services.store().isShared() && !services.store().isUpgraded());
    hold(suspended ? List.of() : ranges.held(Duty.WEBHOOKS));
    if (collectors.isEmpty()) {
      refresh();
    }
    if (System.nanoTime() - secretsDueNanos >= 0) {
      checkSecrets();
    }
    boolean more = false;
    boolean advanced = false;
    for (KeyRange range : held) {
      EventCollector collector = collector(range);
      if (collector != null) {
        more |= collector.step();
        advanced |= collector.hasAdvanced();
      }
    }
    collectors.values().removeIf(EventCollector::isSuperseded);
    foreign.clear();
    if (used && !suspended) {
      more |= availability.step(AvailabilityCollector::step);
    } else {
      availability.clear();
    }
    deleteRemovedQueue();
    workedAt = clock.millis();
    status = summarize(null);
    if (more || advanced) {
      busy.restart();
    }
    Duration idle = stores.get().idlePollInterval();
    if (more) {
      return Duration.ZERO;
    }
    if (collectors.isEmpty() || (busy.isDue() && idle.isPositive())) {
      return idle.isPositive() ? idle : IDLE;
    }
    // Each server has only its share of the changes to read.
    return Collections.min(List.of(POLL.multipliedBy(ranges.count()), IDLE));
  }

  /// Stops working for the owners that have moved to another server, and loads the new ones.
  private void hold(List<KeyRange> next) {
    if (next.equals(held)) {
      return;
    }
    for (KeyRange range : List.copyOf(collectors.keySet())) {
      if (!next.contains(range)) {
        Objects.requireNonNull(collectors.remove(range)).flush();
      }
    }
    held = next;
    List<Integer> moved = owned.keySet().stream().filter(owner -> !holds(owner)).toList();
    senders.values().stream()
        .filter(sender -> !holds(sender.webhook().owner()))
        .forEach(Sender::cancel);
    moved.forEach(owner -> apply(owner, Owned.NONE));
    removed.values().removeIf(owner -> !holds(owner));
    reloadAt = 0;
    refresh();
  }

  private boolean holds(int owner) {
    long key = KeyRange.keyOfOwner(owner);
    return held.stream().anyMatch(range -> range.contains(key));
  }

  /// Returns null while the range has no webhooks.
  private @Nullable EventCollector collector(KeyRange range) {
    if (!usedRanges.contains(range)) {
      collectors.remove(range);
      return null;
    }
    return collectors.computeIfAbsent(
        range,
        _ -> new EventCollector(stores, switches, shared.registry(), range, new Running(), clock));
  }

  private void checkSecrets() {
    SecretConversion.Result result =
        new SecretConversion(subscriptions, shared.cipher())
            .run(
                Stream.of(owned, locked)
                    .flatMap(some -> some.values().stream())
                    .distinct()
                    .flatMap(each -> each.webhooks().stream())
                    .toList());
    locked.values().removeIf(this::canSign);
    keyAlert = result.alert();
    ranges.standBy(Duty.WEBHOOKS, result.lacksKey());
    secretsDueNanos = System.nanoTime() + (result.more() ? 0 : KEY_POLL.toNanos());
  }

  private boolean canSign(Owned stored) {
    return stored.webhooks().stream().allMatch(each -> each.keys().canSign(shared.cipher()));
  }

  private Duration failed(Exception e) {
    availability.clear();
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
      reload(overrun);

      reloadAt = clock.millis() + RELOAD.toMillis();
    }
    if (!overrun) {
      for (int owner : Set.copyOf(recent.subList(recent.size() - (int) count, recent.size()))) {
        Owned stored = subscriptions.of(owner);
        note(owner, stored);
        if (holds(owner)) {
          apply(owner, stored);
        }
      }
    }
    signals = now.count();
  }

  /// @param missed whether signals were missed, so that every sender has to read its queue
  private void reload(boolean missed) {
    Map<Integer, Owned> all = new HashMap<>();
    owned.keySet().forEach(owner -> all.put(owner, Owned.NONE));
    Set<Integer> gone = new HashSet<>(locked.keySet());
    subscriptions.forEach((owner, stored) -> {
      gone.remove(owner);
      note(owner, stored);
      if (holds(owner)) {
        all.put(owner, stored);
      }
    });
    locked.keySet().removeAll(gone);
    all.forEach((owner, stored) -> {
      if (missed || !stored.equals(owned.get(owner))) {
        apply(owner, stored);
      }
    });
    usedRanges.clear();
    owned.keySet().forEach(this::markUsed);
    used &= !owned.isEmpty() || ranges.count() > 1;
  }

  private void note(int owner, Owned stored) {
    used |= !stored.webhooks().isEmpty();
    if (canSign(stored)) {
      locked.remove(owner);
    } else if (locked.size() < LOCKED_MAX || locked.containsKey(owner)) {
      locked.put(owner, stored);
    }
  }

  private void markUsed(int owner) {
    if (!held.isEmpty()) {
      usedRanges.add(KeyRange.of(KeyRange.keyOfOwner(owner), held.getFirst().level()));
    }
  }

  private void apply(int owner, Owned stored) {
    markUsed(owner);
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
    startSenders(stored);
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
      Owned stored =
          holds(owner)
              ? owned.getOrDefault(owner, Owned.NONE)
              : foreign.computeIfAbsent(owner, subscriptions::of);
      return stored.webhooks().stream().filter(Webhook::enabled).toList();
    }

    @Override
    public void enqueue(Webhook webhook, List<Message> messages) {
      Sender sender = senders.get(webhook.id());
      if (sender == null) {
        new MessageQueue(shared.registry(), webhook.id()).append(messages);
        subscriptions.signal(webhook.owner());
      } else {
        sender.enqueue(messages);
      }
      if (messages.getFirst().type().equals(EventType.EVENTS_MISSED.word())) {
        gapAt = clock.millis();
      }
    }
  }

  @Override
  public void close() {
    task.close();
    ranges.offer(Duty.WEBHOOKS, false);
    senders.values().forEach(Sender::cancel);
    senders.values().forEach(Sender::close);
    try {
      collectors.values().forEach(EventCollector::flush);
    } catch (ProblemException e) {

      LOG.log(
          Logger.Level.WARNING,
          "cannot save the position of the webhooks; some events may be sent again",
          e);
    }
  }
}
