package dev.pinfold.http.admin.support;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.exchange.IpfsLink;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.fields.ExtensionFilter;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import dev.pinfold.pins.states.RequestState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses a filter on pin requests from query parameters.
public final class RequestFilter {

  private static final int CIDS_MAX = 100;
  private static final int CONDITIONS_MAX = 16;
  private static final String MATCHES = "exact, iexact, prefix, iprefix, partial or ipartial";

  private RequestFilter() {}

  /// Returns the filter's parameter names together with a route's additional ones.
  public static String[] parameters(String... more) {
    return parameters(List.of("owner", "status", "state", "cid", "name", "match"), more);
  }

  /// Returns the parameter names of a search, which has `q` instead of `cid`, `name` and `match`.
  public static String[] searchParameters(String... more) {
    return parameters(List.of("q", "owner", "status"), more);
  }

  private static String[] parameters(List<String> first, String[] last) {
    return Stream.of(
            first,
            List.of("after", "before", "meta", "meta."),
            ExtensionFilter.PARAMETERS,
            List.of(last))
        .flatMap(List::stream)
        .toArray(String[]::new);
  }

  public static RequestQuery read(Scope scope, Parameters parameters) {
    return read(scope.number(parameters.required("owner")), parameters);
  }

  public static RequestQuery read(int owner, Parameters parameters) {
    RequestQuery query =
        RequestQuery.of(owner)
            .withStatuses(statuses(parameters))
            .withCids(cids(parameters))
            .withTimes(parameters.time("after"), parameters.time("before"))
            .withMetadata(metadata(parameters));
    return ExtensionFilter.read(new FilterParameters(parameters))
        .addTo(query)
        .withName(name(parameters));
  }

  /// Reads the parameter `state`, which a [RequestQuery] cannot express.
  public static @Nullable RequestState state(Parameters parameters) {
    String word = parameters.text("state");
    if (word == null) {
      return null;
    }
    if (parameters.text("status") != null) {
      throw Parameters.invalid("state", word, "either state or status");
    }
    return Stream.of(RequestState.values())
        .filter(state -> state.word().equals(word))
        .findAny()
        .orElseThrow(() ->
            Parameters.invalid(
                "state", word, "queued, pinning, retrying, pinned, unavailable or failed"));
  }

  private static Set<PinStatus> statuses(Parameters parameters) {
    Set<PinStatus> statuses = EnumSet.noneOf(PinStatus.class);
    for (String word : parameters.list("status", PinStatus.values().length)) {
      statuses.add(
          PinStatus.of(word)
              .orElseThrow(() ->
                  Parameters.invalid(
                      "status", word, "one or more of queued, pinning, pinned and failed")));
    }
    return statuses;
  }

  private record FilterParameters(Parameters parameters) implements ExtensionFilter.Source {
    @Override
    public List<String> repeated(String name, int max) {
      return parameters.texts(name, max);
    }

    @Override
    public List<String> choices(String name, int possible) {
      return parameters.list(name, possible);
    }

    @Override
    public RuntimeException invalid(String name, String found, List<String> allowed) {
      return Parameters.invalid(
          name, found, "one or more of " + ExtensionFields.listed(allowed, "and"));
    }
  }

  /// Reads the parameter `cid`.
  public static List<Cid> cids(Parameters parameters) {
    List<Cid> cids = new ArrayList<>();
    for (String text : parameters.list("cid", CIDS_MAX)) {
      try {
        cids.add(IpfsLink.cid(text));
      } catch (ProblemException e) {
        throw Parameters.invalid("cid", text, "a CID (" + e.problem().message() + ")");
      }
    }
    return cids;
  }

  private static @Nullable NameMatch name(Parameters parameters) {
    String text = parameters.text("name");
    String match = parameters.text("match");
    if (text == null) {
      if (match != null) {
        throw Parameters.invalid("match", match, "only together with name");
      }
      return null;
    }
    return switch (match) {
      case null -> new NameMatch(text, NameMatch.Kind.WHOLE, false);
      case "exact" -> new NameMatch(text, NameMatch.Kind.WHOLE, false);
      case "iexact" -> new NameMatch(text, NameMatch.Kind.WHOLE, true);
      case "prefix" -> new NameMatch(text, NameMatch.Kind.PREFIX, false);
      case "iprefix" -> new NameMatch(text, NameMatch.Kind.PREFIX, true);
      case "partial" -> new NameMatch(text, NameMatch.Kind.PART, false);
      case "ipartial" -> new NameMatch(text, NameMatch.Kind.PART, true);
      default -> throw Parameters.invalid("match", match, MATCHES);
    };
  }

  private static Map<String, String> metadata(Parameters parameters) {
    Map<String, String> conditions = new LinkedHashMap<>(parameters.withPrefix("meta."));
    String json = parameters.text("meta");
    if (json != null) {
      try {
        Map<String, String> more =
            Json.parse(json.getBytes(StandardCharsets.UTF_8)).asObject().asTextMap();
        more.forEach(conditions::put);
      } catch (ProblemException e) {
        throw Parameters.invalid("meta", json, "a JSON object of strings");
      }
    }
    if (conditions.size() > CONDITIONS_MAX) {
      throw Parameters.invalid("meta", conditions.size() + " keys", "up to " + CONDITIONS_MAX);
    }
    return conditions;
  }

  /// Parses the cursor of a list across owners, which is a request ID.
  public static @Nullable RequestId behind(@Nullable String cursor) {
    return cursor == null
        ? null
        : RequestId.parse(cursor)
            .orElseThrow(() ->
                Parameters.invalid("cursor", cursor, "the \"next\" value of the previous page"));
  }
}
