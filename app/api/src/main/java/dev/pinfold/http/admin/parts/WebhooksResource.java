package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.OWNER_PIN;
import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.kib;

import dev.pinfold.feeds.webhooks.EventType;
import dev.pinfold.feeds.webhooks.Message;
import dev.pinfold.feeds.webhooks.MessageQueue;
import dev.pinfold.feeds.webhooks.Webhook;
import dev.pinfold.feeds.webhooks.Webhooks;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.IfMatch;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import java.net.URI;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the routes that manage webhooks and their deliveries. A secret is shown only when it is
/// created.
public record WebhooksResource(Webhooks webhooks, Owners owners, Audit audit) {

  private static final String ALL = " /v1/owners/{name}/webhooks";
  private static final String ONE = ALL + "/{id}";

  public static final Routes<WebhooksResource> ROUTES =
      new Routes<WebhooksResource>()
          .add("GET /v1/webhooks", OWNER_READ, RETRY, api -> api::listAll)
          .add("GET" + ALL, OWNER_READ, RETRY, api -> api::list)
          .add("POST" + ALL, OWNER_PIN, ONCE, kib(16), api -> api::create)
          .add("GET" + ONE, OWNER_READ, RETRY, api -> api::get)
          .add("PATCH" + ONE, OWNER_PIN, ONCE, kib(16), api -> api::change)
          .add("DELETE" + ONE, OWNER_PIN, ONCE, NONE, api -> api::remove)
          .add("POST" + ONE + "/rotate", OWNER_PIN, ONCE, NONE, api -> api::rotate)
          .add("POST" + ONE + "/test", OWNER_PIN, ONCE, NONE, api -> api::test)
          .add("GET" + ONE + "/deliveries", OWNER_READ, RETRY, api -> api::deliveries)
          .add("POST" + ONE + "/replay", OWNER_PIN, ONCE, kib(16), api -> api::replay);

  public static final String CREATED = "webhook_created";
  public static final String CHANGED = "webhook_changed";
  public static final String REMOVED = "webhook_removed";
  public static final String REPLAYED = "webhook_replayed";

  private static final int URL_CHARS_MAX = 2_048;
  private static final int TEXT_CHARS_MAX = 255;
  private static final int PAGE = 100;
  private static final int PAGE_MAX = 1_000;
  private static final String STATES = "pending, delivered, failed or failing";

  /// Selects the messages whose last attempt has failed, whether or not they are retried.
  private static final String FAILING = "failing";

  private Owner owner(Exchange exchange) {
    return Scope.of(exchange, owners).owner(exchange.path("name"));
  }

  private Webhook webhook(Exchange exchange) {
    return webhooks.require(owner(exchange), exchange.path("id"));
  }

  /// A suspended owner has read-only access, but an operator may still manage its webhooks.
  private Exchange writing(Exchange exchange) {
    Parameters.of(exchange);
    Owner caller = Scope.of(exchange, owners).only();
    if (caller != null) {
      caller.checkMayWrite();
    }
    return exchange;
  }

  void listAll(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "after", "max");
    String after = Objects.requireNonNullElse(parameters.text("after"), "");
    int max = (int) parameters.number("max", PAGE, 1, PAGE_MAX);
    Owner caller = Scope.of(exchange, owners).only();
    list(
        exchange,
        caller == null ? webhooks.page(after, max) : new Webhooks.Page(webhooks.of(caller), null));
  }

  void list(Exchange exchange) {
    Parameters.of(exchange);
    list(exchange, new Webhooks.Page(webhooks.of(owner(exchange)), null));
  }

  private void list(Exchange exchange, Webhooks.Page page) {
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("webhooks");
          page.webhooks().forEach(each -> print(each, json.beginObject()).endObject());
          json.endArray().text("next", page.next()).endObject();
        }));
  }

  void get(Exchange exchange) {
    Parameters.of(exchange);
    show(exchange, webhook(exchange));
  }

  private void show(Exchange exchange, Webhook webhook) {
    exchange.json(Json.document(json -> print(webhook, json.beginObject()).endObject()));
  }

  void create(Exchange exchange) {
    Owner owner = owner(writing(exchange));
    Members body = Members.body(exchange).only("url", "events", "description");
    String url = body.required("url", URL_CHARS_MAX);
    Webhooks.WithSecret created =
        webhooks.create(owner, edit(body, new Webhook.Target(url, EventType.SELECTABLE, "")));
    note(exchange, CREATED, created.webhook(), "");
    showSecret(exchange, 201, created);
  }

  private static Webhook.Target edit(Members body, Webhook.Target old) {
    JsonValue events = body.object().optional("events");
    return new Webhook.Target(
        body.text("url", old.url(), URL_CHARS_MAX),
        events == null ? old.events() : events(events),
        body.text("description", old.description(), TEXT_CHARS_MAX));
  }

  private static List<String> events(JsonValue value) {
    List<String> chosen = value.asTexts();
    if (chosen.isEmpty() || !EventType.SELECTABLE.containsAll(chosen)) {
      throw Members.invalid(
          value.place(), chosen, "one or more of " + String.join(", ", EventType.SELECTABLE));
    }
    return EventType.SELECTABLE.stream().filter(chosen::contains).toList();
  }

  void change(Exchange exchange) {
    Webhook webhook = webhook(writing(exchange));
    Members body = Members.body(exchange).only("url", "events", "description", "enabled");
    Boolean enabled = body.has("enabled") ? body.bool("enabled", true) : null;
    Webhook changed =
        webhooks.change(
            webhook,
            old -> {
              IfMatch.of(exchange).require(IfMatch.versionOf(old, webhook.enabled()));
              return edit(body, old);
            },
            enabled);
    note(exchange, CHANGED, changed, changed.enabled() ? "; enabled" : "; disabled");
    show(exchange, changed);
  }

  void remove(Exchange exchange) {
    Webhook webhook = webhook(writing(exchange));
    webhooks.remove(webhook);
    note(exchange, REMOVED, webhook, "");
    exchange.empty(204);
  }

  void rotate(Exchange exchange) {
    Webhooks.WithSecret rotated = webhooks.rotate(webhook(writing(exchange)));
    note(exchange, CHANGED, rotated.webhook(), "; secret rotated");
    showSecret(exchange, 200, rotated);
  }

  private void showSecret(Exchange exchange, int status, Webhooks.WithSecret issued) {
    exchange.setHeader("Cache-Control", "no-store");
    exchange.answer(
        status,
        "application/json",
        Json.document(json ->
            print(issued.webhook(), json.beginObject())
                .text("secret", issued.secret())
                .endObject()));
  }

  void test(Exchange exchange) {
    String id = webhooks.test(webhook(writing(exchange)));
    exchange.answer(
        202,
        "application/json",
        Json.document(json -> json.beginObject().text("id", id).endObject()));
  }

  void deliveries(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "state", "max", "token");
    String state = parameters.text("state");
    if (state != null && !isState(state)) {
      throw Parameters.invalid("state", state, STATES);
    }
    MessageQueue.Page page =
        webhooks
            .queue(webhook(exchange))
            .page(
                message -> state == null || isIn(state, message),
                parameters.number("token", Long.MAX_VALUE, 0, Long.MAX_VALUE),
                (int) parameters.number("max", PAGE, 1, PAGE_MAX));
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("deliveries");
          page.messages().forEach(message -> print(message, json));
          json.endArray()
              .text("next", page.next() == null ? null : page.next().toString())
              .endObject();
        }));
  }

  private static boolean isState(String word) {
    return word.equals(FAILING)
        || Arrays.stream(Message.State.values()).anyMatch(state -> state.word().equals(word));
  }

  private static boolean isIn(String state, Message message) {
    return state.equals(FAILING)
        ? message.last() != null && message.last().error() != null
        : message.state().word().equals(state);
  }

  void replay(Exchange exchange) {
    Webhook webhook = webhook(writing(exchange));
    Members body = Members.body(exchange).only("id", "state", "since");
    String id = body.text("id", "", TEXT_CHARS_MAX);
    String state = body.text("state", "", TEXT_CHARS_MAX);
    if (body.has("state") && !isState(state)) {
      throw Members.invalid("$.state", state, STATES);
    }
    JsonValue since = body.object().optional("since");
    long from = since == null ? Long.MIN_VALUE : Members.time(since).toEpochMilli();
    int count =
        webhooks.replay(
            webhook,
            message ->
                (!body.has("id") || message.id().equals(id))
                    && (state.isEmpty() || isIn(state, message))
                    && message.at() >= from);
    note(exchange, REPLAYED, webhook, "; messages: " + count);
    exchange.json(Json.document(json -> json.beginObject().number("replayed", count).endObject()));
  }

  /// Records only the host, because the rest of a URL often contains a secret.
  private void note(Exchange exchange, String kind, Webhook webhook, String more) {
    String host = URI.create(webhook.target().url()).getHost();
    audit.note(exchange, kind, webhook.ownerName(), webhook.id() + " to " + host + more);
  }

  private JsonWriter print(Webhook webhook, JsonWriter json) {
    MessageQueue.Health health = webhooks.queue(webhook).head().health();
    return json.text("id", webhook.id())
        .number("version", IfMatch.versionOf(webhook.target(), webhook.enabled()))
        .text("owner", webhook.ownerName())
        .text("url", webhook.target().url())
        .text("description", webhook.target().description())
        .texts("events", webhook.target().events())
        .bool("enabled", webhook.enabled())
        .text("disabled_reason", webhook.disabledReason())
        .text("created", time(webhook.created()))
        .number("pending", health.pending())
        .number("dropped", health.dropped())
        .text("failing_since", time(health.failingSince()))
        .text(
            "last_error",
            webhooks.canSign(webhook)
                ? health.lastError()
                : "the server lacks the key that encrypted the secret");
  }

  private static void print(Message message, JsonWriter json) {
    Message.Attempt last = message.last();
    json.beginObject()
        .text("id", message.id())
        .text("type", message.type())
        .text("timestamp", time(message.at()))
        .text("state", message.state().word())
        .number("attempts", message.attempts())
        .number("replays", message.replays())
        .text("last_attempt", last == null ? null : time(last.at()))
        .text("next_attempt", time(message.due()))
        .name("status")
        .value(last == null || last.status() == 0 ? null : last.status())
        .text("error", last == null ? null : last.error())
        .text("body", message.body())
        .endObject();
  }

  private static @Nullable String time(long millis) {
    return millis == 0 ? null : Rfc3339.format(Instant.ofEpochMilli(millis));
  }
}
