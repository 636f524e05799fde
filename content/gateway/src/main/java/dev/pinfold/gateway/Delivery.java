package dev.pinfold.gateway;

import dev.pinfold.gateway.Conditions.Selection;
import dev.pinfold.gateway.dag.Resolution;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.AccessDecision.Grant;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends the response to one admitted request, and meters it.
final class Delivery implements Reply.Progress {

  /// The longest generated body that is measured first, for a reader with HTTP/1.0.
  private static final long MEASURED_BYTES_MAX = 256 << 20;

  private final Gateway gateway;
  private final ReaderRequest request;
  private final Grant grant;
  private final Reply reply;
  private final ServedBlocks blocks;
  private final ReaderScope scope;
  private final Representations representations;

  private long waitNanos;
  private boolean counted;

  Delivery(Gateway gateway, ReaderRequest request, Grant grant, Reply reply, ServedBlocks blocks) {
    this.gateway = gateway;
    this.request = request;
    this.grant = grant;
    // A response that fits into one write is paced too.
    this.waitNanos = gateway.meter.pause(grant);
    this.reply = reply;
    this.blocks = blocks;
    this.scope = new ReaderScope(gateway, request, grant);
    this.representations = new Representations(request, blocks, scope, gateway.types);
  }

  void run() throws IOException {
    Target target = request.target();
    Resolution found = Resolution.of(blocks, target.root(), target.names());
    if (found != null) {
      send(representations.of(found, false));
      return;
    }
    RedirectRules.Match rule = matchingRule();
    if (rule == null) {
      throw Rejection.missingPath(404, target.root());
    }
    if (rule.status() / 100 == 3) {
      throw Rejection.redirect(rule.status(), location(rule.target()));
    }
    Resolution rewritten = resolve(rule.target());
    if (rewritten == null) {
      throw Rejection.missingPath(rule.status() == 200 ? 404 : rule.status(), target.root());
    }
    Representation content = representations.of(rewritten, true);
    if (rule.status() == 200) {
      send(content);
    } else {
      // An owner's own error page is content too, and can have any size.
      send(content, new Selection(rule.status(), 0, content.length()));
    }
  }

  /// Rules need an origin of their own. A denied file has no effect.
  private RedirectRules.@Nullable Match matchingRule() throws IOException {
    Cid root = request.target().root();
    if (request.style() == ReaderRequest.Style.PATH || !request.format().format().isWeb()) {
      return null;
    }
    try {
      Resolution file = Resolution.of(blocks, root, List.of(RedirectRules.FILE));
      return file == null
          ? null
          : RedirectRules.read(blocks, file.cid()).match(request.target().names());
    } catch (Rejection e) {
      if (e.status != 410) {
        throw e;
      }
      return null;
    }
  }

  /// Keeps the reader's query. The signature goes only to the reader's own host.
  private String location(String target) {
    boolean local = target.startsWith("/") && !target.startsWith("//");
    return local
        ? scope.signed(target, request.query())
        : ReaderScope.withQuery(target, request.query());
  }

  /// Resolves the target of a rewrite, unless it is outside the root or the reader's link.
  private @Nullable Resolution resolve(String url) {
    Target target = request.target().sibling(url.split("[?#]", 2)[0]);
    return target == null || !scope.permits(target.segments())
        ? null
        : Resolution.of(blocks, target.root(), target.names());
  }

  private void send(Representation content) throws IOException {
    send(
        content,
        Conditions.evaluate(
            request.http().getHeaders(), content.etag(), content.modified(), content.length()));
  }

  private void send(Representation content, Selection part) throws IOException {
    boolean unmodified = part.status() == 304;
    long length = part.to() < 0 ? -1 : part.to() - part.from();
    if (length < 0 && !unmodified && request.isHttp10()) {
      length = measure(content.body());
    }
    String type = unmodified ? null : content.type().get();
    ResponseHeaders.add(reply.begin(part.status(), length, this), scope, content, part, type);
    reply.body(
        out -> {
          if (!unmodified) {
            content.body().write(out, part.from(), part.to());
          }
        });
    blocks.finish();
  }

  /// HTTP/1.0 has no chunks, so only a declared length shows that a body was cut short.
  private static long measure(Representation.Body body) throws IOException {
    long[] total = {0};
    body.write(
        new OutputStream() {
          @Override
          public void write(int value) {
            total[0]++;
          }

          @Override
          public void write(byte[] bytes, int from, int count) {
            total[0] += count;
            if (total[0] > MEASURED_BYTES_MAX) {
              throw new Rejection(505, "an archive of more than 256 MiB needs HTTP/1.1 or newer");
            }
          }
        },
        0,
        -1);
    return total[0];
  }

  @Override
  public void writing(int bytes) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(waitNanos);
    blocks.recheck();
    if (!counted) {
      counted = true;
      gateway.meter.served(grant);
    }
    waitNanos = bytes == 0 ? 0 : gateway.meter.sent(grant, bytes);
  }
}
