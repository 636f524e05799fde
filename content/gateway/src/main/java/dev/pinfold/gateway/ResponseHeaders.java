package dev.pinfold.gateway;

import dev.pinfold.pins.access.AccessDecision.Grant;
import dev.pinfold.pins.access.SignedLink;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;

/// The rules for the headers that readers receive.
final class ResponseHeaders {

  /// The gateway accepts no cookies, so a script of any origin gains nothing by calling it.
  static final HttpFields CORS =
      HttpFields.from(
          new PreEncodedHttpField("Access-Control-Allow-Origin", "*"),
          new PreEncodedHttpField("Access-Control-Allow-Methods", "GET, HEAD, OPTIONS"),
          new PreEncodedHttpField(
              "Access-Control-Allow-Headers",
              "Authorization, Content-Type, Range, User-Agent, X-Requested-With"),
          new PreEncodedHttpField(
              "Access-Control-Expose-Headers",
              "Content-Length, Content-Range, X-Chunked-Output, X-Ipfs-Path, X-Ipfs-Roots,"
                  + " X-Stream-Output"));

  private static final HttpField VARY = new PreEncodedHttpField(HttpHeader.VARY, "Accept");

  /// A reference that stays on the reader's host. Browsers read `/\` like `//`.
  private static final Pattern LOCAL = Pattern.compile("/(?![/\\\\])[^#\\s]*");

  private ResponseHeaders() {}

  /// Adds the headers of a daemon's response, adapted to the reader's URL and access.
  static void add(
      HttpFields.Mutable out,
      ReaderRequest request,
      HolderRequest sent,
      Grant grant,
      Resolved response) {
    for (HttpField field : response.head().fields()) {
      boolean reference =
          field.getHeader() == HttpHeader.LOCATION
              || field.getHeader() == HttpHeader.CONTENT_LOCATION;
      out.add(
          reference
              ? new HttpField(field.getName(), relocate(field.getValue(), request, sent))
              : field);
    }
    out.add(VARY);
    boolean ownOrigin = request.style() != ReaderRequest.Style.PATH || request.host().owner() != 0;
    if (grant.restricted() && !ownOrigin) {
      out.put("Content-Security-Policy", "sandbox allow-scripts allow-downloads");
    }
    if (grant.restricted() || request.link() != null) {
      out.put(HttpHeader.CACHE_CONTROL, "private, no-store");
      out.put("Referrer-Policy", "no-referrer");
      return;
    }
    if (response.head().status() >= 400 && !response.head().isCustomError()) {
      out.put(HttpHeader.CACHE_CONTROL, "no-store");
    } else if (request.style() == ReaderRequest.Style.SITE) {
      out.put(HttpHeader.CACHE_CONTROL, "no-cache");
    }
    out.add("Surrogate-Key", response.tags() + " " + CacheTags.ofOwner(grant.payer()));
  }

  private static String relocate(String reference, ReaderRequest request, HolderRequest sent) {
    String root = "/ipfs/" + request.target().name() + "/";
    boolean rootless = request.style() != ReaderRequest.Style.PATH;
    String local =
        rootless && sent.label().isEmpty() && reference.startsWith(root)
            ? reference.substring(root.length() - 1)
            : reference;
    String link = request.link();
    if (link == null || !LOCAL.matcher(local).matches() || !(rootless || local.startsWith(root))) {
      return local;
    }
    return local
        + (local.contains("?") ? "&" : "?")
        + SignedLink.PARAMETER
        + "="
        + URLEncoder.encode(link, StandardCharsets.UTF_8);
  }
}
