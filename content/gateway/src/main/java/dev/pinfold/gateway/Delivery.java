package dev.pinfold.gateway;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.AccessDecision.Grant;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.jspecify.annotations.Nullable;

/// Sends the content of one admitted request, from the cache or from its holders.
final class Delivery implements Reply.Progress {

  /// How often a long response checks the denylist again.
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Gateway gateway;
  private final ReaderRequest request;
  private final Grant grant;
  private final Reply reply;
  private final Reservation memory;
  private final RootSources sources;
  private final HolderRequest asked;

  private @Nullable Resolved sending;
  private long checkedNanos = System.nanoTime();
  private long waitNanos;
  private boolean counted;

  Delivery(Gateway gateway, ReaderRequest request, Grant grant, Reply reply, Reservation memory) {
    this.gateway = gateway;
    this.request = request;
    this.grant = grant;
    // A response that fits into one write is paced too.
    this.waitNanos = gateway.meter.pause(grant);
    this.reply = reply;
    this.memory = memory;
    this.sources = new RootSources(gateway, request, grant);
    boolean website =
        request.style() != ReaderRequest.Style.PATH
            && gateway.redirects.areConfined(request.target(), this::retrieval);
    this.asked =
        request.forHolder(website ? Objects.requireNonNullElse(request.target().label(), "") : "");
  }

  private Retrieval retrieval(HolderRequest wanted) {
    return new Retrieval(gateway.connections, sources, wanted);
  }

  void run() throws IOException {
    ResponseCache.Entry cached = grant.pins().isEmpty() ? null : gateway.cache.get(asked);
    if (cached != null) {
      send(cached);
      return;
    }
    try (Retrieval retrieval = retrieval(asked)) {
      Resolved response = resolve(retrieval.open());
      ResponseHead head = response.head();
      if (request.isHead()) {
        // Reading to the end makes the connection reusable.
        send(new ResponseCache.Entry(response, retrieval.readUpTo(0)));
      } else if (isFiltered(head)) {
        sendFiltered(response, retrieval);
      } else if (gateway.cache.accepts(asked, head) && sources.hasReplica()) {
        cached = new ResponseCache.Entry(response, retrieval.readUpTo((int) head.length()));
        gateway.cache.put(asked, cached);
        send(cached);
      } else if (begin(response)) {
        retrieval.transferTo(reply);
        reply.end();
      }
    }
  }

  /// Kubo does not name the `index.html` that it returns for a directory, so this looks it up.
  private Resolved resolve(ResponseHead head) {
    Target target = request.target();
    // Without a slash, Kubo redirects every client but `go get`.
    boolean slash = Target.decode(target.path()).endsWith("/");
    if (head.status() < 300
        && (slash || Target.parameter(asked.query(), "go-get") != null)
        && !head.isListing()
        && !asked.isRaw()
        && !head.get(HttpHeader.ETAG).startsWith("W/")) {
      Target index =
          Target.of(target.name(), target.path() + (slash ? "index.html" : "/index.html"));
      memory.add(ConnectionPool.BUFFER_BYTES);
      try (Retrieval retrieval = retrieval(HolderRequest.block(true, index))) {
        ResponseHead found = retrieval.open();
        retrieval.readUpTo(0);
        if (found.status() == 200) {
          return Resolved.of(head, index, found.roots());
        }
      }
    }
    return Resolved.of(head, target, head.roots());
  }

  private boolean isFiltered(ResponseHead head) {
    return head.isGenerated(CarCheck.TYPE)
        || head.isGenerated(GeneratedBodies.TAR)
        || (head.isListing() && !asked.label().isEmpty());
  }

  private void send(ResponseCache.Entry entry) throws IOException {
    // A slow reader keeps the body in memory after its eviction.
    if (entry.body().length > ConnectionPool.BUFFER_BYTES) {
      memory.add(entry.body().length);
    }
    if (begin(entry.response())) {
      reply.write(ByteBuffer.wrap(entry.body()));
      reply.end();
    }
  }

  private void sendFiltered(Resolved response, Retrieval retrieval) throws IOException {
    memory.add(2L * ConnectionPool.BUFFER_BYTES);
    if (begin(response)) {
      OutputStream out = reply.stream();
      if (response.head().isGenerated(CarCheck.TYPE)) {
        new CarCheck(retrieval, asked.query(), cid -> checkBlock(cid, response), memory)
            .copyTo(out);
      } else if (response.head().isGenerated(GeneratedBodies.TAR)) {
        GeneratedBodies.copyTar(retrieval, out);
      } else {
        GeneratedBodies.copyListing(retrieval, out, request.authority());
      }
      out.flush();
      reply.end();
    }
  }

  /// Checks the response and sets its headers. Returns false if it has ended with 304.
  private boolean begin(Resolved response) throws IOException {
    checkTakedowns(response);
    response.roots().forEach(this::checkAccess);
    sending = response;
    ResponseHead head = response.head();
    boolean success = head.status() < 300;
    boolean unmodified = success && request.isNotModified(head, response.roots());
    // An owner's own error page is content too, and can have any size.
    HttpFields.Mutable headers =
        reply.begin(
            unmodified ? 304 : head.status(),
            unmodified || isFiltered(head) ? -1 : head.length(),
            success || head.isCustomError() ? this : null);
    ResponseHeaders.add(headers, request, asked, grant, response);
    if (unmodified) {
      headers.remove(HttpHeader.CONTENT_RANGE);
      reply.end();
    }
    return !unmodified;
  }

  private void checkTakedowns(Resolved response) {
    Target served = response.served();
    if (response.roots().isEmpty() || response.head().isCustomError()) {
      gateway.requireAllowed(served.root(), served.below(0));
    }
    for (int i = 0; i < response.roots().size(); i++) {
      gateway.requireAllowed(response.roots().get(i), served.below(i));
    }
  }

  private void checkBlock(Cid cid, Resolved response) {
    if (!response.roots().contains(cid)) {
      gateway.requireAllowed(cid, "");
      checkAccess(cid);
    }
  }

  private void checkAccess(Cid cid) {
    if (!grant.wholeDag()
        && !cid.multihash().equals(request.target().root().multihash())
        && !gateway.access.permitsBelow(grant, cid)) {
      throw new Rejection(403, "the path leads to restricted content");
    }
  }

  @Override
  public void writing(int bytes) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(waitNanos);
    if (System.nanoTime() - checkedNanos > RECHECK_NANOS) {
      checkedNanos = System.nanoTime();
      checkTakedowns(Objects.requireNonNull(sending));
    }
    if (!counted) {
      counted = true;
      gateway.meter.served(grant);
    }
    waitNanos = bytes == 0 ? 0 : gateway.meter.sent(grant, bytes);
  }
}
