package dev.pinfold.gateway;

import dev.pinfold.base.LogText;
import dev.pinfold.gateway.holders.Holder;
import dev.pinfold.model.Cid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/// Reads one response from the holders of its content. If a holder fails, also in the middle of the
/// body, the next one continues.
final class Retrieval implements AutoCloseable {

  /// The daemons that may store the content.
  interface Sources {
    /// Returns the best holder that has not been tried, or null.
    @Nullable Holder next(Set<Holder> tried);

    /// Returns whether a holder is known to store the root's whole DAG.
    boolean hasWhole(Holder holder);

    /// Returns the response for a root that no holder has.
    Rejection absent();
  }

  private static final int ATTEMPTS_MAX = 16;
  private static final int ERROR_BYTES_MAX = 64 << 10;

  /// After this much progress, holders that failed earlier are retried.
  private static final long PROGRESS_BYTES = 1 << 20;

  private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,18})-.*");

  /// Statuses that describe the request, so that every holder would return them.
  private static final Set<Integer> FINAL = Set.of(400, 406, 416, 501);

  private final ConnectionPool pool;
  private final Sources sources;
  private final HolderRequest request;
  private final ByteBuffer buffer;
  private final Set<Holder> tried = new HashSet<>();

  /// The checksum of the delivered bytes, if a range request cannot resume the body.
  private final CRC32C checksum = new CRC32C();

  private @Nullable Holder holder;
  private @Nullable HolderConnection connection;
  private @Nullable ResponseHead head;

  /// Bytes to deliver before the connection is read again.
  private @Nullable ByteBuffer pending;

  private @Nullable Rejection failure;
  private boolean noSuchPath;

  /// The offset of the body in its file, or -1 if a range request cannot resume it.
  private long start = -1;
  private long delivered;
  private long resumedAt;
  private boolean bufferInUse;

  Retrieval(ConnectionPool pool, Sources sources, HolderRequest request) {
    this.pool = pool;
    this.sources = sources;
    this.request = request;
    this.buffer = pool.buffer();
  }

  /// Returns the head of the first usable response. An error that a missing replica can cause is
  /// returned only if no holder has a better response.
  ///
  /// @throws Rejection if no holder responds
  ResponseHead open() {
    ResponseHead error = null;
    while (!noSuchPath && nextHolder()) {
      try {
        ResponseHead response = ask(request);
        if (response == null) {
          continue;
        }
        if (response.status() < 400
            || FINAL.contains(response.status())
            || response.isCustomError()) {
          head = response;
          start = startOf(response);
          pending = null;
          return response;
        }
        error = response;
        readError(response);
      } catch (IOException e) {
        failed(e);
      }
    }
    release();
    if (error != null && (noSuchPath || failure == null)) {
      return error;
    }
    throw failure == null ? sources.absent() : failure;
  }

  /// Returns whether a daemon has reported that the path does not exist below the root.
  boolean isNoSuchPath() {
    return noSuchPath;
  }

  private void readError(ResponseHead response) throws IOException {
    if (response.status() != 404 && response.status() != 410 && response.status() != 500) {
      throw new IOException("it returned status " + response.status());
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (ByteBuffer part = current().read(); part != null; part = current().read()) {
      if (text.size() + part.remaining() > ERROR_BYTES_MAX) {
        throw new IOException("its error message is too long");
      }
      BufferUtil.writeTo(part, text);
    }
    pending = ByteBuffer.wrap(text.toByteArray());
    noSuchPath =
        response.status() == 404
            && text.toString(StandardCharsets.ISO_8859_1).contains("no link named");
  }

  private static long startOf(ResponseHead response) {
    if (response.status() == 206 && response.length() >= 0) {
      Matcher range = RANGE.matcher(response.get(HttpHeader.CONTENT_RANGE));
      return range.matches() ? Long.parseLong(range.group(1)) : -1;
    }
    return response.status() == 200
            && response.length() >= 0
            && response.get(HttpHeader.ACCEPT_RANGES).equals("bytes")
        ? 0
        : -1;
  }

  private boolean nextHolder() {
    release();
    holder = tried.size() < ATTEMPTS_MAX ? sources.next(tried) : null;
    return holder != null && tried.add(holder);
  }

  /// Sends a request unless it could make the daemon fetch. `only-if-cached` prevents that only for
  /// the root block, so other blocks need `NoFetch` or a complete replica.
  ///
  /// @return null if the holder cannot serve the request
  private @Nullable ResponseHead ask(HolderRequest asked) throws IOException {
    Holder daemon = Objects.requireNonNull(holder);
    Target target = asked.target();
    boolean whole = sources.hasWhole(daemon);
    if (!daemon.noFetch() && !whole && !asked.readsRootOnly()) {
      failure =
          Rejection.unavailable(
              "no confirmed replica is available; without one, a daemon serves only raw blocks"
                  + " (?format=raw) unless Gateway.NoFetch is set on it");
      return null;
    }
    // With a path, the header would turn a 404 into a 412. With HEAD, it would drop the headers.
    // It costs Kubo a lookup, which a plain read of a complete replica with NoFetch can omit.
    boolean guarded =
        !asked.head()
            && target.segments().isEmpty()
            && !(daemon.noFetch() && whole && !asked.mayBeCar());
    if (!guarded && !daemon.noFetch() && !has(target.root(), true)) {
      return null;
    }
    ResponseHead response = send(asked.encode(guarded));
    if (!target.segments().isEmpty()
        && daemon.noFetch()
        && response.isGenerated(CarCheck.TYPE)
        && response.roots().size() == 1) {
      // Kubo reports both a missing path and a missing root as a CAR file with status 200.
      return has(target.root(), true) ? send(asked.encode(false)) : null;
    }
    if (!asked.label().isEmpty()
        && (response.status() < 300 || response.status() == 404)
        && !String.valueOf(response.fields().get("X-Ipfs-Path"))
            .startsWith("/ipfs/" + asked.label())) {
      throw new IOException(
          "it does not serve subdomains; remove localhost from its Gateway.PublicGateways");
    }
    return response.status() == 412 ? null : response;
  }

  /// Returns whether the current holder can read a block. This ends the current response.
  boolean canRead(Cid cid) {
    try {
      return has(cid, false);
    } catch (IOException e) {
      failed(e);
      return false;
    }
  }

  private boolean has(Cid cid, boolean headOnly) throws IOException {
    HolderRequest probe =
        HolderRequest.block(headOnly, new Target(cid, cid.toString(), "", List.of()));
    ResponseHead response = send(probe.withRange(0, 0).encode(true));
    if (headOnly || response.length() == 1) {
      while (current().read() != null) {
        // Reading to the end makes the connection reusable.
      }
    }
    release();
    // An empty block has no first byte.
    return response.status() < 300 || response.status() == 416;
  }

  private ResponseHead send(String text) throws IOException {
    release();
    URI url = Objects.requireNonNull(holder).url();
    connection = pool.reuse(url);
    if (connection != null) {
      try {
        return connection.send(text, buffer);
      } catch (IOException e) {
        // The daemon may only have closed the idle connection.
        if (current().timedOut()) {
          throw e;
        }
        release();
      }
    }
    connection = pool.create(url);
    connection.connect();
    return connection.send(text, buffer);
  }

  /// Returns the next part of the body, which is valid until the next call, or null at its end.
  ///
  /// @throws Rejection if no holder can continue
  @Nullable ByteBuffer read() {
    while (true) {
      try {
        ByteBuffer part = pending != null || connection == null ? pending : connection.read();
        pending = null;
        if (part != null) {
          delivered += part.remaining();
          if (start < 0) {
            checksum.update(part.duplicate());
          }
        }
        return part;
      } catch (IOException e) {
        failed(e);
        resume();
      }
    }
  }

  /// Returns the body, or its start if it exceeds a limit.
  byte[] readUpTo(int limit) {
    ByteBuffer all = ByteBuffer.allocate(limit);
    for (ByteBuffer part = read(); part != null && all.hasRemaining(); part = read()) {
      all.put(part.slice(part.position(), Math.min(part.remaining(), all.remaining())));
    }
    return all.hasRemaining() ? Arrays.copyOf(all.array(), all.position()) : all.array();
  }

  /// Continues on another holder a body that has ended regularly but is incomplete.
  void resumeTruncated() {
    pool.failed(
        Objects.requireNonNull(holder),
        "an archive of " + request.target().root() + " is truncated");
    resume();
  }

  private void resume() {
    ResponseHead first = Objects.requireNonNull(head);
    if (delivered - resumedAt >= PROGRESS_BYTES) {
      tried.clear();
    }
    resumedAt = delivered;
    while (nextHolder()) {
      try {
        ResponseHead next =
            ask(
                start < 0
                    ? request
                    : request.withRange(start + delivered, start + first.length() - 1));
        if (next != null && continues(first, next)) {
          return;
        }
      } catch (IOException e) {
        failed(e);
      }
    }
    throw new Rejection(502, "no peer could complete the response");
  }

  private boolean continues(ResponseHead first, ResponseHead next) throws IOException {
    if (!next.get(HttpHeader.ETAG).equals(first.get(HttpHeader.ETAG))) {
      return false;
    }
    return start < 0
        ? next.status() == first.status() && next.length() == first.length() && skipDelivered()
        : startOf(next) == start + delivered && next.length() == first.length() - delivered;
  }

  /// Skips the delivered bytes of a repeated body, and returns whether they are the same.
  private boolean skipDelivered() throws IOException {
    CRC32C repeated = new CRC32C();
    ByteBuffer part = null;
    for (long left = delivered; left > 0; ) {
      part = current().read();
      if (part == null) {
        return false;
      }
      int skipped = (int) Math.min(left, part.remaining());
      repeated.update(part.slice(part.position(), skipped));
      part.position(part.position() + skipped);
      left -= skipped;
    }
    pending = part;
    return repeated.getValue() == checksum.getValue();
  }

  /// Sends the rest of the body without copying it.
  void transferTo(Reply reply) throws IOException {
    for (ByteBuffer part = read(); part != null; part = read()) {
      bufferInUse = true;
      reply.write(part);
      bufferInUse = false;
    }
  }

  private void failed(IOException cause) {
    boolean timedOut = connection != null && connection.timedOut();
    Holder daemon = Objects.requireNonNull(holder);
    daemon.failed();
    pool.failed(daemon, timedOut ? "timed out" : LogText.line(cause));
    failure =
        new Rejection(timedOut ? 504 : 502, "the peers that store the content are not responding");
  }

  private HolderConnection current() {
    return Objects.requireNonNull(connection);
  }

  private void release() {
    if (connection != null) {
      pool.release(connection);
      connection = null;
    }
  }

  @Override
  public void close() {
    release();
    // After a failed write, Jetty may still send from the buffer.
    if (!bufferInUse) {
      pool.recycle(buffer);
    }
  }
}
