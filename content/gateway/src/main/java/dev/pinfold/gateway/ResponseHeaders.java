package dev.pinfold.gateway;

import dev.pinfold.gateway.Conditions.Selection;
import dev.pinfold.gateway.Representation.Kind;
import dev.pinfold.gateway.dag.DagPath;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.SignedLink;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.jspecify.annotations.Nullable;

/// The rules for the headers that readers receive.
final class ResponseHeaders {

  /// The gateway accepts no cookies, so a script of any origin gains nothing by calling it. The
  /// asterisk allows every header but `Authorization`.
  static final HttpFields CORS =
      HttpFields.from(
          new PreEncodedHttpField("Access-Control-Allow-Origin", "*"),
          new PreEncodedHttpField("Access-Control-Allow-Methods", "GET, HEAD, OPTIONS"),
          new PreEncodedHttpField(
              "Access-Control-Allow-Headers",
              "Authorization, Content-Type, Range, User-Agent, X-Requested-With, *"),
          new PreEncodedHttpField(
              "Access-Control-Expose-Headers",
              "Content-Length, Content-Range, X-Chunked-Output, X-Ipfs-Path, X-Ipfs-Roots,"
                  + " X-Stream-Output, *"));

  private static final HttpField VARY = new PreEncodedHttpField(HttpHeader.VARY, "Accept");
  private static final HttpField IMMUTABLE =
      new PreEncodedHttpField(HttpHeader.CACHE_CONTROL, "public, max-age=29030400, immutable");
  private static final String PAGE_LIFETIME =
      "public, max-age=604800, stale-while-revalidate=2678400";

  /// Gives a document an origin of its own, without storage or cookies.
  private static final HttpField SANDBOX =
      new PreEncodedHttpField(
          "Content-Security-Policy",
          "sandbox allow-scripts allow-downloads allow-forms allow-modals allow-popups"
              + " allow-popups-to-escape-sandbox");

  /// Types that cannot run scripts in their origin, and whose viewers can fail in a sandbox.
  private static final Pattern PASSIVE =
      Pattern.compile("application/pdf|(audio|image|video)/[^+]*");

  /// The most that nginx may read ahead of its client, because the owner pays for what it reads.
  private static final long BUFFERED_BYTES_MAX = 1 << 20;

  /// Deeper paths are not listed, so that the headers fit into the buffers of proxies.
  private static final int LISTED_DEPTH_MAX = 16;

  private static final int LISTED_PATH_CHARS_MAX = 600;

  private ResponseHeaders() {}

  /// Adds the headers of a response with content.
  ///
  /// @param type the media type, or null for status 304
  static void add(
      HttpFields.Mutable out,
      ReaderScope scope,
      Representation content,
      Selection part,
      @Nullable String type) {
    ReaderRequest request = scope.request();
    out.add(HttpHeader.ETAG, content.etag());
    out.add(VARY);
    Instant modified = content.modified();
    if (modified != null) {
      out.addDateField(HttpHeader.LAST_MODIFIED.asString(), modified.toEpochMilli());
    }
    if (content.kind() == Kind.DATA
        && request.format().negotiated()
        && request.target().path().length() + request.query().length() <= LISTED_PATH_CHARS_MAX) {
      String url = ReaderScope.withQuery(scope.url(content.path()) + "/", request.query());
      out.add(HttpHeader.CONTENT_LOCATION, scope.signed(url, request.format().asQuery()));
    }
    if (type != null) {
      addContent(out, request, content, part, type);
    }
    addNames(out, request.target(), content.path());
    addCaching(out, scope, content);
  }

  private static void addContent(
      HttpFields.Mutable out,
      ReaderRequest request,
      Representation content,
      Selection part,
      String type) {
    out.add(HttpHeader.CONTENT_TYPE, type);
    out.add(HttpHeader.ACCEPT_RANGES, content.length() < 0 ? "none" : "bytes");
    if (part.status() == 206) {
      out.add(
          HttpHeader.CONTENT_RANGE,
          "bytes " + part.from() + "-" + (part.to() - 1) + "/" + content.length());
    }
    if (!content.disposition().isEmpty()) {
      out.add("Content-Disposition", content.disposition());
    }
    if (content.kind() == Kind.DATA) {
      out.add("X-Content-Type-Options", "nosniff");
    }
    if (content.length() < 0 || part.to() - part.from() > BUFFERED_BYTES_MAX) {
      out.add("X-Accel-Buffering", "no");
    }
    if (request.hasSharedOrigin()
        && content.kind() == Kind.FILE
        && !PASSIVE.matcher(type).matches()) {
      out.add(SANDBOX);
    }
  }

  private static void addNames(HttpFields.Mutable out, Target target, DagPath path) {
    if (target.path().length() <= LISTED_PATH_CHARS_MAX) {
      Cid root = target.root();
      out.add("X-Ipfs-Path", "/ipfs/" + target.name() + target.path());
      out.add("Ipfs-Uri", "ipfs://" + Cid.v1(root.codec(), root.multihash()) + target.path());
    }
    if (path.depth() <= LISTED_DEPTH_MAX) {
      StringJoiner roots = new StringJoiner(",");
      path.prefixes().forEach(step -> roots.add(step.cid().toString()));
      out.add("X-Ipfs-Roots", roots.toString());
    }
  }

  private static void addCaching(
      HttpFields.Mutable out, ReaderScope scope, Representation content) {
    ReaderRequest request = scope.request();
    boolean signed = request.link() != null && SignedLink.unsignedOwner(request.link()) == 0;
    if (scope.grant().restricted() || signed) {
      out.add(HttpHeader.CACHE_CONTROL, "private, no-store");
      out.add("Referrer-Policy", "no-referrer");
      return;
    }
    if (request.style() == ReaderRequest.Style.SITE) {
      out.add(HttpHeader.CACHE_CONTROL, "no-cache");
    } else if (content.kind() == Kind.PAGE) {
      out.add(HttpHeader.CACHE_CONTROL, PAGE_LIFETIME);
    } else {
      out.add(IMMUTABLE);
    }
    StringJoiner tags = new StringJoiner(" ").add(CacheTags.ALL);
    List<DagPath> steps = content.path().prefixes();
    steps.stream().limit(LISTED_DEPTH_MAX + 1).forEach(step -> tags.add(CacheTags.of(step.cid())));
    out.add("Surrogate-Key", tags.add(CacheTags.ofOwner(scope.grant().payer())).toString());
  }
}
