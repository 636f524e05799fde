package dev.pinfold.http.admin.pins;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.RequestFilter;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.states.RequestState;
import dev.pinfold.pins.states.StateSearch;
import java.util.Map;
import java.util.Objects;

/// Serves the counts of requests by [RequestState], and the list of the retrying ones.
public record StatesResource(Services services) {

  private static final int PAGE = 25;
  private static final int PAGE_MAX = 100;

  private int owner(Exchange exchange, Parameters parameters) {
    exchange.hold(PinStreams.HELD_BYTES);
    return Scope.of(exchange, services.owners()).number(parameters.required("owner"));
  }

  public void counts(Exchange exchange) {
    Map<RequestState, Tally> counts =
        new StateSearch(services).counts(owner(exchange, Parameters.of(exchange, "owner")));
    exchange.json(json -> {
      json.beginObject().beginArray("states");
      if (counts != null) {
        counts.forEach((state, tally) ->
            json.beginObject()
                .text("state", state.word())
                .number("count", tally.count())
                .bool("exact", tally.exact())
                .endObject());
      }
      json.endArray().endObject();
    });
  }

  public void retrying(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "owner", "limit", "cursor");
    int owner = owner(exchange, parameters);
    int limit = (int) parameters.number("limit", PAGE, 0, PAGE_MAX);
    StateSearch search = new StateSearch(services);
    StateSearch.Scan scan = search.scan(owner, RequestState.RETRYING);
    RequestSearch.Page page =
        search.page(
            scan, RequestQuery.of(owner), limit, RequestFilter.behind(parameters.text("cursor")));

    exchange.json(json -> {
      json.beginObject()
          .number("queued", scan.count(PinStatus.QUEUED))
          .number("pinning", scan.count(PinStatus.PINNING))
          .bool("exact", scan.exact())
          .beginArray("pins");
      new PinJson(services.store(), services.peers(), services.owners())
          .withStates()
          .requests(page.requests(), PinJson.Details.ALL, json);
      json.endArray().text("next", Objects.toString(page.next(), null)).endObject();
    });
  }
}
