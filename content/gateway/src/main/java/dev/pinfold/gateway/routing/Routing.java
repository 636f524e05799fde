package dev.pinfold.gateway.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.gateway.holders.Holder;
import dev.pinfold.gateway.holders.Holders;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.service.Outages;
import dev.pinfold.pins.service.Peers;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves `GET /routing/v1/providers/{cid}`.
///
/// Thread-safe.
public final class Routing {
  /// The start of all paths that [#respond] handles.
  public static final String PREFIX = "/routing/v1/";

  private static final Pattern PROVIDERS = Pattern.compile(PREFIX + "providers/([^/]+)");
  private static final Pattern UNSUPPORTED =
      Pattern.compile(PREFIX + "(providers/?|(peers|ipns|dht)/.*)");
  private static final int RECORDS_MAX = 100;

  /// Clients ask their routers for every CID, and a search for foreign content asks every daemon.
  private static final int SEARCHES_PER_SECOND = 50;

  /// A complete HTTP response.
  @SuppressWarnings("ArrayRecordComponent") // The body is sent, and never compared.
  public record Reply(int status, Map<String, String> headers, byte[] body) {}

  /// The content that anybody may read on the host name of a request.
  public interface PublicContent {
    /// Returns the pins with a CID's multihash, or an empty list if the CID may be served without
    /// being a root. Returns null if the gateway would not serve it to an anonymous reader.
    @Nullable List<Pin> pins(Cid cid);
  }

  private final Peers peers;
  private final Holders holders;
  private final Deadline window = Deadline.in(Duration.ofSeconds(1));
  private int searches;

  public Routing(Peers peers, Holders holders) {
    this.peers = peers;
    this.holders = holders;
  }

  /// Handles a request whose path starts with [#PREFIX].
  ///
  /// @param gateway the origin of this gateway if it serves every stored block, which makes it a
  ///     provider too; otherwise null
  public Reply respond(
      String method,
      String rawPath,
      @Nullable String rawQuery,
      PublicContent content,
      @Nullable URI gateway) {
    if (method.equals("OPTIONS")) {
      return new Reply(204, headers("text/plain", "no-store"), new byte[0]);
    }
    Matcher path = PROVIDERS.matcher(rawPath);
    boolean providers = path.matches();
    if (!providers || !(method.equals("GET") || method.equals("HEAD"))) {
      return error(
          providers || UNSUPPORTED.matcher(rawPath).matches() ? 501 : 400,
          "only GET /routing/v1/providers/{cid} is supported");
    }
    Cid cid;
    ProviderFilter filter;
    try {
      cid = Cid.parse(path.group(1));
      filter = ProviderFilter.parse(rawQuery);
    } catch (ProblemException | IllegalArgumentException _) {
      return error(422, "invalid CID or filter");
    }
    List<Pin> pins = content.pins(cid);
    if (pins == null) {
      return records(List.of(), null, filter);
    }
    // The store does not say which shard contains the root of sharded content.
    if (!pins.stream().allMatch(Pin::isSharded)) {
      return records(placed(pins), gateway, filter);
    }
    if (!admitSearch()) {
      return error(429, "too many lookups of CIDs that are not pinned roots; retry later");
    }
    return records(
        holders.search(cid, List.of()).stream().map(Holder::peer).toList(), gateway, filter);
  }

  private synchronized boolean admitSearch() {
    if (window.passed()) {
      window.extend();
      searches = 0;
    }
    return ++searches <= SEARCHES_PER_SECOND;
  }

  /// Returns the live peers that have pinned any of the pins, in random order.
  private List<String> placed(List<Pin> pins) {
    Outages outages = peers.outages();
    List<String> ids = new ArrayList<>();
    for (Pin pin : pins) {
      pin.placements()
          .forEach(
              (peer, placement) -> {
                if (placement.status() == PlacementStatus.PINNED && outages.reason(peer) == null) {
                  ids.add(peer);
                }
              });
    }
    Collections.shuffle(ids, ThreadLocalRandom.current());
    return ids;
  }

  private Reply records(List<String> ids, @Nullable URI gateway, ProviderFilter filter) {
    Stream<Provider> daemons =
        ids.stream()
            .distinct()
            .flatMap(id -> Stream.ofNullable(peers.find(id)))
            .flatMap(peer -> Stream.ofNullable(Provider.of(peer)));
    Stream<Provider> self =
        ids.isEmpty() || gateway == null || gateway.getHost() == null
            ? Stream.empty()
            : Stream.of(Provider.of(gateway));
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode records = json.putArray("Providers");
    Stream.concat(self, daemons)
        .flatMap(provider -> Stream.ofNullable(filter.apply(provider)))
        .limit(RECORDS_MAX)
        .forEach(provider -> records.add(provider.json()));
    // Hits expire as soon as misses, so that outages and restrictions need no purge.
    return new Reply(
        200, headers("application/json", "public, max-age=15"), json.toString().getBytes(UTF_8));
  }

  private static Reply error(int status, String message) {
    Map<String, String> headers = new HashMap<>(headers("text/plain; charset=utf-8", "no-store"));
    if (status == 429) {
      headers.put("Retry-After", "1");
    }
    return new Reply(status, headers, (message + "\n").getBytes(UTF_8));
  }

  private static Map<String, String> headers(String type, String caching) {
    return Map.of(
        "Content-Type",
        type,
        "Cache-Control",
        caching,
        "Vary",
        "Accept",
        "Access-Control-Allow-Origin",
        "*",
        "Access-Control-Allow-Methods",
        "GET, OPTIONS");
  }
}
