package dev.pinfold.http.admin.parts;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.RequestFilter;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.exchange.IpfsLink;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Services;
import java.util.List;
import java.util.Objects;

/// Searches pin requests by the words in their names, across the owners that the caller may access.
record SearchResource(Services services, Feeds feeds) {
  private static final int PAGE = 20;
  private static final int PAGE_MAX = 1_000;
  private static final int WORDS_MAX = 32;
  private static final int TEXT_MAX = 1_024;

  /// Shorter queries are treated as names even if they parse as a CID.
  private static final int CID_CHARS_MIN = 40;

  void search(Exchange exchange) {
    Parameters parameters =
        Parameters.of(exchange, RequestFilter.searchParameters("limit", "cursor"));
    int owner =
        Scope.of(exchange, services.owners())
            .number(Objects.requireNonNullElse(parameters.text("owner"), "*"));
    RequestQuery query =
        with(
            RequestFilter.read(owner, parameters),
            Objects.requireNonNullElse(parameters.text("q"), "").strip());
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE_MAX);
    RequestId behind = RequestFilter.behind(parameters.text("cursor"));
    exchange.hold(PinStreams.HELD_BYTES);
    RequestIndex.Found found = feeds.search().list(query, limit, behind);
    RequestSearch.Page page =
        found == null
            ? services.search().list(query, limit, behind)
            : new RequestSearch.Page(found.requests(), found.next());
    PinJson pins = new PinJson(services.store(), services.peers(), services.owners());
    exchange.json(json -> {
      json.beginObject().beginArray("pins");
      pins.requests(page.requests(), PinJson.Details.NONE, json);
      json.endArray().text("next", page.next() == null ? null : page.next().toString()).endObject();
    });
  }

  private static RequestQuery with(RequestQuery query, String text) {
    NameMatch words = NameMatch.words(text);
    if (text.length() > TEXT_MAX || words.parts().size() > WORDS_MAX) {
      throw Parameters.invalid(
          "q",
          text.length() + " characters",
          "up to " + WORDS_MAX + " words in " + TEXT_MAX + " characters");
    }
    try {
      return text.length() < CID_CHARS_MIN
          ? query.withName(words)
          : query.withCids(List.of(IpfsLink.cid(text)));
    } catch (ProblemException _) {
      return query.withName(words);
    }
  }
}
