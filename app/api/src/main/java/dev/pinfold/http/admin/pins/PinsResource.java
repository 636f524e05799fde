package dev.pinfold.http.admin.pins;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.RequestFilter;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.exchange.PeerIdRule;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.RequestPage;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.egress.AccessCounts;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.requests.PinImport;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.PinRecovery;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Scrubs;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.states.RequestState;
import dev.pinfold.pins.states.StateSearch;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Serves the routes that list, show and recover pins.
public final class PinsResource {

  private static final int PAGE = 100;
  private static final int PAGE_MAX = 1_000;
  private static final int COUNT_MAX = 100_000;

  /// The maximum number of requests shown with a pin.
  private static final int REQUESTS_TOLD = 100;

  private final PinRecovery recovery;
  private final StateSearch search;
  private final PinStore store;
  private final Registry registry;
  private final AccessCounts accessCounts;
  private final Owners owners;
  private final PinJson pins;
  private final Scrubs scrubs;
  private final HealthMonitor health;

  public PinsResource(Services services) {
    this.recovery = services.recovery();
    this.search = new StateSearch(services);
    this.store = services.store();
    this.registry = services.registry();
    this.owners = services.owners();
    this.pins = new PinJson(services.store(), services.peers(), owners);
    this.accessCounts = new AccessCounts(store, services.registry());
    this.scrubs = services.peers().scrubs();
    this.health = services.health();
  }

  static Cid cid(Exchange exchange) {
    return Cid.parse(exchange.path("cid"));
  }

  public void list(Exchange exchange) {
    Parameters parameters =
        Parameters.of(
            exchange, RequestFilter.parameters("limit", "cursor", "errors", "sizes", "health"));
    exchange.hold(PinStreams.HELD_BYTES);
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE_MAX);
    RequestPage page = page(Scope.of(exchange, owners), parameters, limit);
    PinJson.Details details =
        new PinJson.Details(parameters.flag("errors"), parameters.flag("sizes"));
    exchange.json(json -> {
      json.beginObject().beginArray("pins");
      (parameters.flag("errors") ? pins.withStates() : pins)
          .requests(page.requests(), details, json);
      json.endArray().text("next", page.next()).endObject();
    });
  }

  private RequestPage page(Scope scope, Parameters parameters, int limit) {
    String cursor = parameters.text("cursor");
    String word = parameters.text("health");
    RequestState state = RequestFilter.state(parameters);
    if (word != null && state != null) {
      throw Parameters.invalid("state", state.word(), "either state or health");
    }
    if (word != null) {
      // The cursors and the cost of this list depend on the pins of all owners.
      scope.requireOperator("the filter by health");
      int owner = scope.number(Objects.requireNonNullElse(parameters.text("owner"), "*"));
      return new HealthFilter(store, health)
          .page(HealthFilter.parse(word), RequestFilter.read(owner, parameters), limit, cursor);
    }
    RequestQuery query = RequestFilter.read(scope, parameters);
    if (query.owner() != RequestSearch.EVERYBODY && state == null) {
      return store.requests(query, limit, cursor);
    }
    RequestSearch.Page page = search.list(query, state, limit, RequestFilter.behind(cursor));
    return new RequestPage(page.requests(), page.next() == null ? null : page.next().toString());
  }

  /// Lists the pins that have unfinished placements.
  public void unsettled(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "status", "peer", "limit", "cursor");
    Set<PlacementStatus> statuses = unsettled(parameters);
    String peer = parameters.text("peer");
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE_MAX);
    exchange.hold(PinStreams.HELD_BYTES);
    PinStore.PinPage page =
        peer == null
            ? store.unsettled(statuses, limit, parameters.text("cursor"))
            : store.unsettled(
                PeerIdRule.check("peer", peer), statuses, limit, parameters.text("cursor"));
    Predicate<Map.Entry<String, Placement>> matches =
        one ->
            statuses.contains(one.getValue().status())
                && (peer == null || peer.equals(one.getKey()));
    exchange.json(json -> {
      json.beginObject().beginArray("pins");
      for (Pin pin : page.pins()) {
        pins.unsettled(pin, pin.placements().entrySet().stream().filter(matches).toList(), json);
      }
      json.endArray().text("next", page.next()).endObject();
    });
  }

  private static Set<PlacementStatus> unsettled(Parameters parameters) {
    Map<String, PlacementStatus> known = new LinkedHashMap<>();
    EnumSet.complementOf(EnumSet.of(PlacementStatus.PINNED))
        .forEach(status -> known.put(status.word(), status));
    List<String> words = parameters.list("status", known.size());
    if (!known.keySet().containsAll(words)) {
      throw Parameters.invalid(
          "status", String.join(",", words), String.join(", ", known.keySet()));
    }
    known.keySet().removeIf(word -> !words.isEmpty() && !words.contains(word));
    return Set.copyOf(known.values());
  }

  public void count(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, RequestFilter.parameters());
    Tally tally =
        search.count(
            RequestFilter.read(Scope.of(exchange, owners), parameters),
            RequestFilter.state(parameters),
            COUNT_MAX);
    exchange.json(PinJson.tally(tally));
  }

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    Cid cid = cid(exchange);
    exchange.mayBeKept(ReadCache.ofPin(cid));
    answer(exchange, cid, store.pin(cid));
  }

  private void answer(Exchange exchange, Cid cid, @Nullable Pin stored) {
    Scope scope = Scope.of(exchange, owners);
    Pin visible = pins.withinClasses(stored, scope);
    Pin pin = scope.view(cid, visible);
    PinHealth judged = health.of(Objects.requireNonNull(visible));
    exchange.json(json ->
        pins.withStates()
            .pin(
                pin,
                judged,
                // Read one by one while they are written.
                pin.requests().stream()
                    .filter(ref -> !ref.id().isMarker())
                    .limit(REQUESTS_TOLD)
                    .map(ref -> store.request(ref.id()))
                    .filter(Objects::nonNull),
                scrubs,
                json));
  }

  /// The counts are not part of [#get], whose response may be cached until the pin changes.
  public void access(Exchange exchange) {
    Parameters.of(exchange);
    Cid cid = cid(exchange);
    Scope scope = Scope.of(exchange, owners);
    Pin pin = scope.view(cid, store.pin(cid));
    Owner only = scope.only();
    AccessCounts.Count count =
        only == null ? accessCounts.of(pin.cid()) : accessCounts.of(pin.cid(), only.number());
    exchange.json(json ->
        json.beginObject()
            .text("cid", cid.toString())
            .number("access_count", count.reads())
            .text("last_access", PinJson.timeOrNull(count.last()))
            .endObject());
  }

  public void events(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "limit");
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE_MAX);
    Cid cid = cid(exchange);
    Scope scope = Scope.of(exchange, owners);
    Pin pin = store.pin(cid);
    Pin stored = scope.only() == null ? null : pin;
    Pin visible = pins.withinClasses(stored, scope);
    List<PinEvent> history = store.events(cid, limit);
    if (history.size() < limit) {
      history =
          PinImport.withCreations(registry, history, pin == null ? List.of() : pin.requests());
    }
    List<PinEvent> events = new ArrayList<>(scope.view(history, stored));
    if (visible != null && !visible.equals(stored)) {
      events.removeIf(
          event -> !event.peer().isEmpty() && !visible.placements().containsKey(event.peer()));
    }
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("events");
          events.stream().limit(limit).forEach(event -> pins.event(event, scope, json));
          json.endArray().endObject();
        }));
  }

  public void recover(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "peer");
    String peer = parameters.text("peer");
    Cid cid = cid(exchange);
    Scope scope = Scope.of(exchange, owners);
    if (scope.only() != null) {
      scope.only().checkMayWrite();
      scope.view(cid, store.pin(cid));
    }
    Pin recovered =
        recovery.recover(cid, peer == null ? null : PeerIdRule.check("peer", peer), scope::has);
    answer(exchange, cid, recovered);
  }
}
