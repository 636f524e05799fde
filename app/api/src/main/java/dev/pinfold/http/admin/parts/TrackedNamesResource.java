package dev.pinfold.http.admin.parts;

import static dev.pinfold.http.Access.OWNER_PIN;
import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.kib;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.IfMatch;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinSpecJson;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Priority;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.NamePath;
import dev.pinfold.pins.names.Resolution;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.TrackedName.Settings;
import dev.pinfold.pins.names.Versions.Version;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.tracking.TrackedNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the routes that manage tracked IPNS and DNSLink names.
///
/// @param resolves whether the server has an IPFS daemon
/// @param highest the highest priority that owners may request
/// @param defaultOwner the owner of a name that an operator creates without naming one
public record TrackedNamesResource(
    TrackedNames names,
    Services services,
    boolean resolves,
    Priority highest,
    String defaultOwner,
    Audit audit) {

  private static final String ALL = " /v1/tracked-names";
  private static final String ONE = ALL + "/{id}";

  public static final Routes<TrackedNamesResource> ROUTES =
      new Routes<TrackedNamesResource>()
          .add("GET" + ALL, OWNER_READ, RETRY, api -> api::list)
          .add("POST" + ALL, OWNER_PIN, ONCE, kib(16), api -> api::create)
          .add("GET" + ONE, OWNER_READ, RETRY, api -> api::get)
          .add("PATCH" + ONE, OWNER_PIN, ONCE, kib(16), api -> api::change)
          .add("DELETE" + ONE, OWNER_PIN, ONCE, NONE, api -> api::remove)
          .add("POST" + ONE + "/refresh", OWNER_PIN, RETRY, NONE, api -> api::refresh);

  public static final String CREATED = "tracked_name_created";
  public static final String CHANGED = "tracked_name_changed";
  public static final String REMOVED = "tracked_name_removed";

  private static final int TEXT_CHARS_MAX = 1_024;
  private static final int PAGE_MAX = 100;

  private Scope scope(Exchange exchange) {
    return Scope.of(exchange, services.owners());
  }

  private TrackedName name(Exchange exchange, String... parameters) {
    Parameters.of(exchange, parameters);
    return names.require(exchange.path("id"), scope(exchange).only());
  }

  void list(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "owner", "after", "max");
    Scope scope = scope(exchange);
    String owner = parameters.text("owner");
    int max = (int) parameters.number("max", PAGE_MAX, 1, PAGE_MAX);
    List<TrackedName> found =
        names.page(
            owner == null ? scope.only() : scope.owner(owner),
            Objects.requireNonNullElse(parameters.text("after"), ""),
            max + 1);
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("tracked_names");
          found.stream().limit(max).forEach(name -> print(names.view(name), json));
          json.endArray()
              .text("next", found.size() > max ? found.get(max - 1).id() : null)
              .endObject();
        }));
  }

  void get(Exchange exchange) {
    show(exchange, 200, name(exchange));
  }

  void create(Exchange exchange) {
    Parameters.of(exchange);
    Scope scope = scope(exchange);
    Members body = Members.body(exchange).only("owner", "path", "interval", "keep", "pin");
    Owner caller = scope.only();
    Owner owner =
        scope.owner(
            body.text("owner", caller == null ? defaultOwner : caller.name(), TEXT_CHARS_MAX));
    NamePath path = NamePath.parseName(body.required("path", TEXT_CHARS_MAX));
    Settings settings =
        edit(body, scope, new Settings(names.defaultInterval(), 1, PinSpec.DEFAULT));
    if (!resolves) {
      throw Failure.of(
              501,
              ErrorCodes.NO_IPFS_DAEMON,
              "cannot track a name: no IPFS daemon is configured (set ipfs.add-api)")
          .raise();
    }
    TrackedName created = names.track(owner, path, settings);
    note(exchange, CREATED, created, "");
    show(exchange, 201, created);
  }

  void change(Exchange exchange) {
    TrackedName name = name(exchange);
    Scope scope = scope(exchange);
    Members body = Members.body(exchange).only("interval", "keep", "pin");
    TrackedName changed =
        names.change(
            name,
            old -> {
              IfMatch.of(exchange).require(IfMatch.versionOf(old));
              return edit(body, scope, old);
            });
    note(exchange, CHANGED, changed, "; versions to keep: " + changed.settings().keep());
    show(exchange, 200, changed);
  }

  private Settings edit(Members body, Scope scope, Settings old) {
    Duration interval = old.interval();
    if (body.has("interval")) {
      String text = body.required("interval", TEXT_CHARS_MAX);
      interval = DurationText.parse(text);
      if (interval == null) {
        throw Members.invalid("$.interval", text, "a duration such as 90s, 15m or 24h");
      }
    }
    JsonValue pin = body.object().optional("pin");
    return new Settings(
        Duration.ofMillis(Math.min(interval.toSeconds(), Integer.MAX_VALUE) * 1_000),
        (int) body.number("keep", old.keep(), 1, TrackedNames.KEEP_MAX),
        pin == null ? old.spec() : spec(Members.of(pin.asObject()), scope, old.spec()));
  }

  /// An owner may repeat the values that an operator has set, but cannot choose them.
  private PinSpec spec(Members pin, Scope scope, PinSpec old) {
    pin.only(
        ExtensionFields.namesWith(
                "name",
                "replication_min",
                "replication_max",
                "metadata",
                "origins",
                "user_allocations")
            .stream()
            .sorted()
            .toArray(String[]::new));
    PinSpec spec = new PinSpecJson(services.clock()).read(pin);
    if (spec.replicationMin() != old.replicationMin()
        || spec.replicationMax() != old.replicationMax()) {
      scope.requireOperator("replication");
    }
    if (!PlacementNotes.preferred(spec).equals(PlacementNotes.preferred(old))) {
      scope.requireOperator("preferred peers");
    }
    if (spec.priority() != old.priority() && spec.priority().compareTo(highest) < 0) {
      scope.requireOperator("a priority above " + highest.word());
    }
    return spec;
  }

  void refresh(Exchange exchange) {
    show(exchange, 202, names.refresh(name(exchange)));
  }

  void remove(Exchange exchange) {
    TrackedName name = name(exchange, "unpin");
    boolean unpin = Parameters.of(exchange, "unpin").flag("unpin");
    TrackedName left = names.untrack(name, unpin);
    note(exchange, REMOVED, name, unpin ? "; pins removed" : "; pins kept");
    if (left == null) {
      exchange.empty(204);
    } else {
      show(exchange, 202, left);
    }
  }

  private void note(Exchange exchange, String kind, TrackedName name, String more) {
    audit.note(exchange, kind, services.owners().nameOf(name.owner()), name.path() + more);
  }

  private void show(Exchange exchange, int status, TrackedName name) {
    exchange.answer(
        status, "application/json", Json.document(json -> print(names.view(name), json)));
  }

  private void print(TrackedNames.View view, JsonWriter json) {
    TrackedName name = view.name();
    Resolution resolution = name.resolution();
    Resolution.Target target = resolution.target();
    String owner = services.owners().nameOf(name.owner());
    json.beginObject()
        .text("id", name.id())
        .number("version", IfMatch.versionOf(name.settings()))
        .text("owner", owner)
        .text("path", name.path().toString())
        .text("status", status(view, services.owners().find(owner)))
        .text("interval", DurationText.print(name.settings().interval()))
        .number("keep", name.settings().keep());
    print(name.settings().spec(), json.beginObject("pin"));
    json.endObject()
        .text("created", time(name.created()))
        .text("resolved_cid", target == null ? null : target.cid().toString());
    print(name.versions().current(), null, json.name("current"));
    print(name.versions().pending(), view.pendingStatus(), json.name("pending"));
    json.beginArray("versions");
    name.versions().complete().forEach(version -> print(version, null, json));
    json.endArray()
        .bool("refreshing", name.refresh())
        .text("last_attempt", time(resolution.attempted()))
        .text("last_success", time(resolution.succeeded()));
    NameError error = view.error();
    if (error == null) {
      json.nul("last_error");
    } else {
      json.beginObject("last_error")
          .text("code", error.code())
          .text("message", error.message())
          .text("at", time(error.at()))
          .text("cid", Objects.toString(error.cid(), null))
          .endObject();
    }
    json.endObject();
  }

  private String status(TrackedNames.View view, @Nullable Owner owner) {
    TrackedName name = view.name();
    Resolution.Target target = name.resolution().target();
    Version current = name.versions().current();
    if (name.removal() != TrackedName.Removal.NONE) {
      return "removing";
    } else if (owner == null || owner.suspended() || services.work().restoreMark().isCopy()) {
      return "paused";
    } else if (view.error() != null) {
      return "error";
    } else if (target == null) {
      return "resolving";
    }
    return current != null && current.cid().equals(target.cid()) ? "current" : "pinning";
  }

  private static void print(PinSpec spec, JsonWriter json) {
    json.text("name", spec.name())
        .number("replication_min", spec.replicationMin())
        .number("replication_max", spec.replicationMax())
        .texts("metadata", spec.metadata())
        .texts("origins", spec.origins())
        .texts("user_allocations", PlacementNotes.preferred(spec));
    ExtensionFields.values(spec).forEach((field, value) -> json.name(field).value(value));
  }

  private static void print(
      @Nullable Version version, @Nullable PinStatus status, JsonWriter json) {
    if (version == null) {
      json.nul();
      return;
    }
    json.beginObject()
        .text("cid", version.cid().toString())
        .text("request_id", version.retained() ? null : version.request().toString())
        .text("since", time(version.since()));
    if (status != null) {
      json.text("status", status.word());
    }
    json.endObject();
  }

  private static @Nullable String time(@Nullable Instant time) {
    return time == null ? null : Rfc3339.format(time);
  }
}
