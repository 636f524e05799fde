package dev.pinfold.http.admin.pins;

import dev.pinfold.http.Query;
import dev.pinfold.http.admin.owners.OwnersResource;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinSpecJson;
import dev.pinfold.http.admin.support.RequestFilter;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.exchange.PeerIdRule;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.jobs.Action;
import dev.pinfold.pins.jobs.Order;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.SpecEdit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the specification of a job.
record OrderJson(Members body, Scope scope, EditJson edits) {

  static final int FILTER_CHARS_MAX = 16 << 10;
  static final int LISTED_MAX = 10_000;

  private static final int WORD_CHARS_MAX = 255;

  Order read() {
    String word = body.required("action", WORD_CHARS_MAX);
    Action action =
        Arrays.stream(Action.values())
            .filter(known -> known.word().equals(word))
            .findAny()
            .orElseThrow(() -> Members.invalid("$.action", word, "add, change, retry or remove"));
    Order.Selection selection = selection(action);
    SpecEdit edit = edits.within(body, scope);
    if (action != Action.ADD && edit.equals(SpecEdit.NONE) == (action == Action.CHANGE)) {
      throw Members.invalid(
          "$.change",
          word,
          "a non-empty change for the action change, and no change for retry and remove");
    }
    return new Order(action, selection, edit, body.has("versions") ? versions() : null);
  }

  private Map<String, Long> versions() {
    Members versions = Members.of(body.object().required("versions").asObject());
    Set<String> ids = versions.object().members().keySet();
    if (ids.size() > LISTED_MAX) {
      throw Members.invalid("$.versions", ids.size() + " fields", "up to " + LISTED_MAX);
    }
    return ids.stream()
        .collect(
            Collectors.toMap(
                text -> id("$.versions", text).toString(),
                text -> versions.number(text, 0, 0, Long.MAX_VALUE),
                Math::min));
  }

  private Order.Selection selection(Action action) {
    if (action == Action.ADD) {
      beside("owner", "pins");
      Owner owner = scope.owner(body.required("owner", OwnersResource.NAME_CHARS_MAX));
      return new Order.Added(owner.number(), listed("pins").map(OrderJson::named).toList());
    }
    if (body.has("requests")) {
      beside("requests", "versions", "with_versions");
      return new Order.Chosen(
          listed("requests").map(value -> id(value.place(), value.asText())).distinct().toList());
    }
    if (action == Action.RETRY && body.bool("failing", false)) {
      beside("failing", "peer", "total");
      scope.requireOperator("retrying the failed pins of all owners");
      return new Order.Failing(
          body.has("peer") ? PeerIdRule.check("peer", body.required("peer", WORD_CHARS_MAX)) : null,
          confirmed());
    }
    return matching();
  }

  private Order.Matching matching() {
    beside("filter", "as_of", "total", "versions", "with_versions");
    Query filter = Query.parse(body.required("filter", FILTER_CHARS_MAX));
    for (String name : filter.names()) {
      // Lists ignore empty values, but here an unset script variable could remove every pin.
      if (!name.startsWith("meta.")
          && filter.all(name).stream().anyMatch(value -> value.matches(",*"))) {
        throw Parameters.invalid(name, "", "a non-empty value, or omitting the parameter");
      }
    }
    Parameters parameters = Parameters.of(filter, RequestFilter.parameters());
    return new Order.Matching(
        RequestFilter.read(scope, parameters),
        body.has("as_of") ? Members.time(body.object().required("as_of")) : edits.clock().instant(),
        RequestFilter.state(parameters),
        confirmed());
  }

  private @Nullable Long confirmed() {
    return body.has("total") ? body.number("total", 0, 0, Long.MAX_VALUE) : null;
  }

  /// Rejects fields of other selection types, which the caller might expect to narrow the job.
  private void beside(String... names) {
    body.only(
        Stream.concat(Stream.of("action", "change", "dry_run"), Stream.of(names))
            .toArray(String[]::new));
  }

  private Stream<JsonValue> listed(String name) {
    List<JsonValue> elements = body.object().required(name).asElements();
    if (elements.size() > LISTED_MAX) {
      throw Members.invalid("$." + name, elements.size() + " elements", "up to " + LISTED_MAX);
    }
    return elements.stream();
  }

  private static Order.Named named(JsonValue value) {
    Members pin = Members.of(value.asObject()).only("cid", "name");
    return new Order.Named(
        PinSpecJson.cid(pin, "cid"), pin.text("name", "", PinSpecJson.NAME_CHARS_MAX));
  }

  private RequestId id(String place, String text) {
    return RequestId.parse(text)
        .filter(id -> scope.has(id.owner()))
        .orElseThrow(() -> Members.invalid(place, text, "a pin request ID"));
  }
}
