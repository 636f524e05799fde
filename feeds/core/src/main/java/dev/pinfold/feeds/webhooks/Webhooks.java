package dev.pinfold.feeds.webhooks;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.feeds.webhooks.Subscriptions.Owned;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.egress.EgressWarnings;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Services;
import java.lang.System.Logger;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages the webhooks of owners. It works on any server of a store, whichever of them runs the
/// [Dispatcher].
///
/// Thread-safe. A change is durable when the call returns.
public final class Webhooks {

  private static final Logger LOG = System.getLogger(Webhooks.class.getName());

  private static final int PER_OWNER_MAX = 10;
  private static final Duration QUOTA_INTERVAL = Duration.ofMinutes(10);

  /// A page of webhooks.
  ///
  /// @param next the token of the next page; null on the last page
  public record Page(List<Webhook> webhooks, @Nullable String next) {}

  /// A webhook with its new secret, which is shown only once.
  public record WithSecret(Webhook webhook, String secret) {
    /// Omits the secret.
    @Override
    public String toString() {
      return webhook.toString();
    }
  }

  private final Registry registry;
  private final Subscriptions subscriptions;
  private final Supplier<MovablePinStore> stores;
  private final Transport transport;
  private final SecretCipher cipher;
  private final Clock clock;
  private final RestoreMark mark;
  private final SecureRandom random = new SecureRandom();
  private final Seldom seldom = new Seldom();

  /// The webhooks and resources of recent quota events.
  private final Map<String, Boolean> quotasReported =
      Caffeine.newBuilder().expireAfterWrite(QUOTA_INTERVAL).<String, Boolean>build().asMap();

  /// @param stores supplies the active store
  public Webhooks(
      Services services,
      Supplier<MovablePinStore> stores,
      Transport transport,
      SecretCipher cipher) {
    this.registry = services.registry();
    this.subscriptions = new Subscriptions(registry);
    this.stores = stores;
    this.transport = transport;
    this.cipher = cipher;
    this.clock = services.clock();
    this.mark = services.work().restoreMark();
  }

  public List<Webhook> of(Owner owner) {
    return subscriptions.of(owner.number()).webhooks();
  }

  /// Returns the webhooks of up to `ownersMax` owners.
  ///
  /// @param after the `next` of the previous page, or an empty string
  public Page page(String after, int ownersMax) {
    SortedMap<String, Owned> page = subscriptions.page(after, ownersMax);
    return new Page(
        page.values().stream().flatMap(owned -> owned.webhooks().stream()).toList(),
        page.size() < ownersMax ? null : page.lastKey());
  }

  /// Returns one of an owner's webhooks.
  ///
  /// @throws ProblemException `webhook_not_found`
  public Webhook require(Owner owner, String id) {
    return find(subscriptions.of(owner.number()), id);
  }

  private static Webhook find(Owned owned, String id) {
    return owned.webhooks().stream()
        .filter(webhook -> webhook.id().equals(id))
        .findAny()
        .orElseThrow(
            () ->
                new ProblemException(
                    Problem.of(
                            Problem.Kind.NOT_FOUND,
                            ErrorCodes.WEBHOOK_NOT_FOUND,
                            "webhook not found")
                        .with("id", id)));
  }

  /// Creates a webhook, which receives the events of all later changes.
  ///
  /// @throws ProblemException `too_many_webhooks`, `webhook_key_missing`, or a problem of
  /// [Transport#check]
  public WithSecret create(Owner owner, Webhook.Target target) {
    transport.check(target.url());
    String id = "wh_" + HexFormat.of().toHexDigits(random.nextLong());
    String secret = SigningKeys.generate(random);
    Webhook created =
        new Webhook(
            id,
            owner.number(),
            owner.name(),
            clock.millis(),
            target,
            new SigningKeys(cipher.encrypt(id, secret), null, 0),
            null,
            now());
    subscriptions.update(
        owner.number(),
        old -> {
          if (old.webhooks().size() >= PER_OWNER_MAX) {
            throw new ProblemException(
                Problem.of(
                        Problem.Kind.LIMIT,
                        ErrorCodes.TOO_MANY_WEBHOOKS,
                        "the owner has reached the maximum number of webhooks; remove one first")
                    .with("allowed", PER_OWNER_MAX));
          }
          return new Owned(
              Stream.concat(old.webhooks().stream(), Stream.of(created)).toList(), old.removed());
        });
    return new WithSecret(created, secret);
  }

  private Webhook.Position now() {
    MovablePinStore store = stores.get();
    return new Webhook.Position(store.history(), store.lastChange(), clock.millis());
  }

  /// Changes a webhook. Its pending messages go to the new URL.
  ///
  /// @param enabled null to keep the current state
  public Webhook change(
      Webhook webhook, UnaryOperator<Webhook.Target> edit, @Nullable Boolean enabled) {
    String url = edit.apply(webhook.target()).url();
    if (!url.equals(webhook.target().url())) {
      transport.check(url);
    }
    Webhook.Position now = now();
    return update(
        webhook,
        old -> {
          Webhook edited = old.with(edit.apply(old.target()), old.keys());
          if (enabled == null) {
            return edited;
          }
          return enabled ? edited.enable(now) : edited.disable("disabled through the API");
        });
  }

  /// Returns whether this server has the key of a webhook's secret.
  public boolean canSign(Webhook webhook) {
    return webhook.keys().canSign(cipher);
  }

  /// Replaces the secret. The previous one also signs for another day.
  ///
  /// @throws ProblemException `webhook_key_missing`
  public WithSecret rotate(Webhook webhook) {
    String secret = SigningKeys.generate(random);
    String stored = cipher.encrypt(webhook.id(), secret);
    return new WithSecret(
        update(webhook, old -> old.with(old.target(), old.keys().rotateTo(stored, clock.millis()))),
        secret);
  }

  private Webhook update(Webhook webhook, UnaryOperator<Webhook> change) {
    return find(subscriptions.change(webhook, change), webhook.id());
  }

  /// Removes a webhook with its pending messages and its log.
  public void remove(Webhook webhook) {
    subscriptions.remove(webhook);
  }

  /// Removes all webhooks of an owner, and deletes their messages without waiting for the
  /// dispatcher.
  public void removeAll(Owner owner) {
    of(owner).forEach(subscriptions::remove);
    for (String id : subscriptions.of(owner.number()).removed()) {
      new MessageQueue(registry, id).delete(Integer.MAX_VALUE);
    }
  }

  /// Returns the queue of a webhook, for reading.
  public MessageQueue queue(Webhook webhook) {
    return new MessageQueue(registry, webhook.id());
  }

  /// Queues a test event, and returns its id.
  ///
  /// @throws ProblemException `webhook_disabled`, `webhook_suspended`
  public String test(Webhook webhook) {
    requireEnabled(webhook);
    Message message =
        Message.of(webhook, EventType.TEST, UUID.randomUUID().toString(), clock.millis(), _ -> {});
    send(webhook, message);
    return message.id();
  }

  /// Sends the matching messages of the log again, and returns their number.
  ///
  /// @throws ProblemException `webhook_disabled`, `webhook_suspended`
  public int replay(Webhook webhook, Predicate<Message> filter) {
    requireEnabled(webhook);
    int count = queue(webhook).replay(filter);
    subscriptions.signal(webhook.owner());
    return count;
  }

  private void requireEnabled(Webhook webhook) {
    if (mark.isCopy()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.WEBHOOK_SUSPENDED,
              "this server is a restored copy, and sends no webhooks until it is declared the replacement"));
    }
    String reason = webhook.disabledReason();
    if (reason != null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.WEBHOOK_DISABLED,
                  "the webhook is disabled; enable it first")
              .with("reason", reason));
    }
  }

  private void send(Webhook webhook, Message message) {
    queue(webhook).append(List.of(message));
    subscriptions.signal(webhook.owner());
  }

  /// Queues a quota event, unless one was queued recently. If the store fails, the next rejection
  /// retries.
  public void quotaExceeded(Owner owner, String resource, long used, long allowed) {
    try {
      for (Webhook webhook : of(owner)) {
        String key = webhook.id() + " " + resource + " " + allowed;
        if (webhook.wants(EventType.QUOTA_EXCEEDED) && !quotasReported.containsKey(key)) {
          String event = key + " " + clock.millis() / QUOTA_INTERVAL.toMillis();
          sendQuota(webhook, EventType.QUOTA_EXCEEDED, event, resource, used, allowed);
          quotasReported.put(key, true);
        }
      }
    } catch (ProblemException e) {
      seldom.say(
          "quota", more -> LOG.log(Logger.Level.WARNING, "cannot queue a quota event" + more, e));
    }
  }

  /// Queues the event for an egress warning. A repeated warning has the same message ID.
  public void warnAboutEgress(Owner owner, EgressWarnings.Warning warning) {
    EventType type =
        warning.level() == EgressWarnings.Level.EXCEEDED
            ? EventType.QUOTA_EXCEEDED
            : EventType.QUOTA_WARNING;
    String event = "egress " + warning.month() + " " + warning.allowed();
    for (Webhook webhook : of(owner)) {
      if (webhook.wants(type)) {
        sendQuota(webhook, type, event, "egress", warning.used(), warning.allowed());
      }
    }
  }

  private void sendQuota(
      Webhook webhook, EventType type, String event, String resource, long used, long allowed) {
    send(
        webhook,
        Message.of(
            webhook,
            type,
            event,
            clock.millis(),
            json -> {
              json.writeStringField("resource", resource);
              json.writeNumberField("used", used);
              json.writeNumberField("allowed", allowed);
            }));
  }
}
