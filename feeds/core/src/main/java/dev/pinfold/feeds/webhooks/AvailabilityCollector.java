package dev.pinfold.feeds.webhooks;

import dev.pinfold.feeds.webhooks.AnnouncedLosses.Loss;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Queues the events `pin.unavailable` and `pin.available` for the pins of one range. An outage
/// does not appear in the change log, so this class compares the unavailable pins with the
/// [AnnouncedLosses] in passes.
///
/// A loss is stored before its first event is queued, and removed after its second. A crash
/// therefore repeats events with the same ids, and loses none.
///
/// Used by one thread. After a failed step, create a new instance.
final class AvailabilityCollector {

  /// Shorter outages cause no event.
  private static final Duration DELAY = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final int PAGE = 256;

  private final Services services;
  private final KeyRange range;
  private final HealthMonitor health;
  private final EventCollector.Recipients recipients;
  private final AnnouncedLosses announced;

  /// The owners who were notified that they have more losses than can be stored.
  private final Set<Integer> overflowed = new HashSet<>();

  private final Deque<Loss> unchecked = new ArrayDeque<>();
  private boolean passing;
  private @Nullable Cid listedTo;

  /// The pass announces the pins that became unavailable after `from`, up to and including `to`.
  private Instant from = Instant.MIN;

  private Instant to = Instant.MIN;
  private Instant passEnded = Instant.EPOCH;
  private long version;

  /// Whether another pass is needed even if no pin's availability changes.
  private boolean deferred = true;

  AvailabilityCollector(Services services, KeyRange range, EventCollector.Recipients recipients) {
    this.range = range;
    this.services = services;
    this.health = services.health();
    this.recipients = recipients;
    this.announced = new AnnouncedLosses(services.registry(), services.store(), range);
    announced.all().stream().filter(loss -> !loss.queued()).forEach(this::announce);
  }

  /// Does a limited amount of work, and returns whether more is waiting.
  boolean step() {

    Instant now = services.clock().instant();
    if (!health.isCounting(range)) {
      return false;
    }
    if (!passing) {
      boolean needed = deferred || health.availabilityVersion() != version;
      if (needed && Duration.between(passEnded, now).abs().compareTo(PAUSE) >= 0) {
        startPass(health.availabilityVersion(), now);
      }
    } else if (!unchecked.isEmpty()) {
      announceReturns(unchecked.remove());
    } else {
      HealthMonitor.Page page = health.unavailable(range, this::isDue, listedTo, PAGE);
      announceLosses(page.cids());
      listedTo = page.next();
      passing = listedTo != null;
      passEnded = now;
    }
    return passing;
  }

  private void startPass(long current, Instant now) {
    // After the clock was set back, new losses can have times that an earlier pass covered.
    from = now.isBefore(passEnded) ? Instant.MIN : to;
    to = now.minus(DELAY);
    version = current;
    deferred = false;
    passing = true;
    unchecked.addAll(announced.all());
  }

  private boolean isDue(Instant since) {
    deferred |= since.isAfter(to);
    return since.isAfter(from) && !since.isAfter(to);
  }

  private void announceLosses(List<Cid> cids) {
    Map<Integer, Set<String>> byOwner = new TreeMap<>();
    forEachPin(
        cids,
        pin -> {
          for (RequestRef request : pin.requests()) {
            if (request.isActive()
                && subscribers(request.owner()).findAny().isPresent()
                && !announced.contains(request.owner(), pin.cid())) {
              byOwner
                  .computeIfAbsent(request.owner(), _ -> new TreeSet<>())
                  .add(pin.cid().toString());
            }
          }
        });
    byOwner.forEach(this::addLoss);
  }

  private void addLoss(int owner, Set<String> cids) {
    long now = services.clock().millis();
    List<String> fitting = cids.stream().limit(announced.capacity(owner)).toList();
    if (!fitting.isEmpty()) {
      Loss loss = new Loss(UUID.randomUUID().toString(), owner, now, false, fitting);
      announced.save(loss);
      announce(loss);
      overflowed.remove(owner);
    }
    if (fitting.size() < cids.size() && overflowed.add(owner)) {
      String reason = "too many pins are unavailable to report each of them";
      subscribers(owner)
          .forEach(hook ->
              recipients.enqueue(
                  hook, List.of(Message.missed(hook, "losses " + now, now, reason))));
    }
  }

  private void announce(Loss loss) {
    enqueue(loss, EventType.UNAVAILABLE, loss.cids().stream().map(Cid::parse).toList(), loss.at());
    announced.save(loss.queuedWith(loss.cids()));
  }

  private void announceReturns(Loss loss) {
    List<Cid> changed =
        loss.cids().stream()
            .map(Cid::parse)
            .filter(cid -> !health.isUnavailable(range, cid))
            .toList();
    Set<Cid> ended = new HashSet<>(changed);
    List<Cid> returned = new ArrayList<>();
    forEachPin(
        changed,
        pin -> {
          if (hasReturned(pin, loss)) {
            returned.add(pin.cid());
          } else if (requests(pin, loss).findAny().isPresent()) {
            ended.remove(pin.cid());
            deferred = true;
          }
        });
    if (!ended.isEmpty()) {
      enqueue(loss, EventType.AVAILABLE, returned, services.clock().millis());
      announced.save(
          loss.queuedWith(
              loss.cids().stream().filter(cid -> !ended.contains(Cid.parse(cid))).toList()));
    }
  }

  /// A server that has just started presumes that peers are live, so a holder must also have sent a
  /// heartbeat since the loss.
  private boolean hasReturned(Pin pin, Loss loss) {
    Set<String> counted = services.peers().confirmations().counted();
    return pin.placements().entrySet().stream()
        .filter(each ->
            each.getValue().status() == PlacementStatus.PINNED && counted.contains(each.getKey()))
        .flatMap(each -> Stream.ofNullable(services.peers().find(each.getKey())))
        .anyMatch(peer -> peer.seen().toEpochMilli() >= loss.at());
  }

  private void enqueue(Loss loss, EventType type, List<Cid> cids, long at) {
    Map<RequestId, Cid> requests = new LinkedHashMap<>();
    forEachPin(cids, pin -> requests(pin, loss).forEach(id -> requests.put(id, pin.cid())));
    for (Webhook hook : recipients.of(loss.owner())) {
      if (hook.wants(type)) {
        requests.entrySet().stream()
            .map(each -> message(hook, type, loss, each.getKey(), each.getValue(), at))
            .gather(Gatherers.windowFixed(PAGE))
            .forEach(messages -> recipients.enqueue(hook, messages));
      }
    }
  }

  private static Message message(
      Webhook hook, EventType type, Loss loss, RequestId request, Cid cid, long at) {
    return Message.of(
        hook,
        type,
        request + " " + loss.at(),
        at,
        json -> {
          json.writeStringField("cid", cid.toString());
          json.writeStringField("request_id", request.toString());
        });
  }

  private static Stream<RequestId> requests(Pin pin, Loss loss) {
    return pin.requests().stream()
        .filter(ref -> ref.isActive() && ref.owner() == loss.owner())
        .map(RequestRef::id);
  }

  private Stream<Webhook> subscribers(int owner) {
    return recipients.of(owner).stream()
        .filter(hook -> hook.wants(EventType.UNAVAILABLE) || hook.wants(EventType.AVAILABLE));
  }

  private void forEachPin(List<Cid> cids, Consumer<Pin> action) {
    PinBatches.forEach(
        services.store(),
        cids,
        (_, pins) -> pins.stream().filter(Objects::nonNull).forEach(action));
  }
}
