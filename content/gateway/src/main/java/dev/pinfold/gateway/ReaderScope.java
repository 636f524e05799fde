package dev.pinfold.gateway;

import dev.pinfold.content.blocks.FileName;
import dev.pinfold.gateway.dag.DagPath;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.AccessDecision;
import dev.pinfold.pins.access.AccessDecision.Grant;
import dev.pinfold.pins.access.SignedLink;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The paths that an admitted reader may read below its root, and the URLs that lead to them.
record ReaderScope(Gateway gateway, ReaderRequest request, Grant grant) {

  /// Returns whether the reader's credential covers a path. Only a signed link can be narrower than
  /// the root.
  boolean permits(List<String> segments) {
    return request.link() == null
        || !(request.decide(gateway.access, gateway.settings.proxies(), segments)
            instanceof AccessDecision.Refusal refusal)
        || refusal.retryAfter().isPositive();
  }

  boolean permits(DagPath path) {
    return permits(path.prefixes().stream().skip(1).map(step -> step.name().text()).toList());
  }

  /// Returns the path of a URL on the reader's host, without a trailing slash.
  String url(DagPath path) {
    return (request.style() == ReaderRequest.Style.PATH ? "/ipfs/" + request.target().name() : "")
        + below(path);
  }

  /// Returns the percent-encoded path below the root.
  static String below(DagPath path) {
    return path.prefixes().stream()
        .skip(1)
        .map(step -> "/" + step.name().encoded())
        .collect(Collectors.joining());
  }

  /// Returns the start of the `/ipfs/` URLs, which a subdomain does not serve itself.
  String pathGateway() {
    return request.style() == ReaderRequest.Style.SUBDOMAIN
        ? "//" + request.authority() + "/ipfs/"
        : "/ipfs/";
  }

  /// Returns the URL of a directory entry by its own CID, or null if the gateway would refuse it
  /// or could bill it to another owner than the one that the reader's link names.
  @Nullable String urlByCid(Cid cid, FileName name) {
    if (!gateway.settings.open()
        || request.host().owner() != 0
        || grant.restricted()
        || request.link() != null) {
      return null;
    }
    // Other gateways encode the name twice, and the conformance suite expects that.
    return pathGateway() + cid + "?filename=" + FileName.of(name.encoded()).encoded();
  }

  /// Appends a query, which may be empty, and the reader's signature to a URL on the reader's host.
  String signed(String url, String query) {
    String link = request.link();
    String signature =
        link == null
            ? ""
            : SignedLink.PARAMETER + "=" + URLEncoder.encode(link, StandardCharsets.UTF_8);
    return withQuery(withQuery(url, query), signature);
  }

  /// Appends parameters to the query of a URL, before its fragment. They replace those of the same
  /// name.
  static String withQuery(String url, String query) {
    int fragment = url.indexOf('#');
    String start = fragment < 0 ? url : url.substring(0, fragment);
    if (query.isEmpty()) {
      return url;
    }
    String[] parts = start.split("\\?", 2);
    String kept =
        Stream.of(parts.length < 2 ? new String[0] : parts[1].split("&", -1))
            .filter(pair -> Target.parameter(query, pair.split("=", 2)[0]) == null)
            .map(pair -> pair + "&")
            .collect(Collectors.joining());
    return parts[0] + "?" + kept + query + url.substring(start.length());
  }
}
