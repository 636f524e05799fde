package dev.pinfold.gateway;

import dev.pinfold.base.LogText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockDecoder;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.gateway.dag.FilePart;
import dev.pinfold.gateway.holders.Holder;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the blocks of one response from their holders, and verifies each. If a holder fails, or
/// lacks an intact copy of a block, the next one continues.
///
/// A block normally costs one request. After [#expect] or [#expectParts], blocks come from one
/// response instead, for as long as that delivers what is read next. Such a stream is only an
/// optimization: whatever ends it, the block is requested again alone.
final class HolderReader implements AutoCloseable {

  /// Eight times the largest block that daemons exchange.
  private static final int BLOCK_BYTES_MAX = 32 << 20;

  private static final int ATTEMPTS_MAX = 16;

  /// A longer error message costs more to read than a new connection.
  private static final int ERROR_BYTES_MAX = 4 << 10;

  /// Statuses that describe the block, and not the daemon. With `HashOnRead`, damage causes a 500.
  private static final Set<Integer> UNREADABLE = Set.of(400, 404, 410, 412, 451, 500);

  private final ConnectionPool pool;
  private final RootSources sources;
  private final Reservation memory;
  private final ByteBuffer buffer;

  /// The holder that has delivered the last block, or that is being tried.
  private @Nullable Holder holder;

  private @Nullable HolderConnection connection;
  private @Nullable BlockStream stream;
  private CarReader.@Nullable Section upcoming;
  private @Nullable Rejection failure;

  /// False once a [LeafStream] has been rejected or has failed a hash.
  private boolean rebuildsLeaves = true;

  HolderReader(ConnectionPool pool, RootSources sources, Reservation memory) {
    this.pool = pool;
    this.sources = sources;
    this.memory = memory;
    this.buffer = pool.buffer();
  }

  /// Returns a block that has the CID's hash.
  ///
  /// @throws Rejection if no holder has it
  byte[] read(Cid cid) {
    Set<Holder> tried = new HashSet<>();
    failure = null;
    byte[] block = isStreaming() ? fromStream(cid, tried) : null;
    while (block == null) {
      if (holder == null || tried.contains(holder)) {
        holder = tried.size() < ATTEMPTS_MAX ? sources.next(cid, tried) : null;
      }
      if (holder == null) {
        throw failure == null ? sources.absent() : failure;
      }
      tried.add(holder);
      block = request(holder, cid);
    }
    return block;
  }

  /// With `only-if-cached`, a daemon does not fetch. It costs a lookup, which `NoFetch` spares.
  private byte @Nullable [] request(Holder daemon, Cid cid) {
    String cachedOnly = daemon.noFetch() ? "" : "Cache-Control: only-if-cached\r\n";
    try {
      HolderConnection.Head head =
          send(daemon, Cid.v1(Cid.RAW, cid.multihash()) + "?format=raw", cachedOnly);
      if (head.status() == 200) {
        reserve(head.length() < 0 ? BLOCK_BYTES_MAX : head.length());
        return verified(daemon, cid, current().readBody(BLOCK_BYTES_MAX));
      }
      if (!UNREADABLE.contains(head.status())) {
        throw new IOException("it returned status " + head.status());
      }
      if (head.length() >= 0 && head.length() <= ERROR_BYTES_MAX) {
        current().readBody(ERROR_BYTES_MAX);
      }
      if (head.status() == 410 || head.status() == 451) {
        failure = new Rejection(410, "the content is on a daemon's denylist");
      } else if (sources.hasWhole(daemon)) {
        damaged(daemon, cid, "it cannot read the block ");
      }
    } catch (IOException e) {
      failed(daemon, e);
    } finally {
      release();
    }
    return null;
  }

  private byte @Nullable [] verified(Holder daemon, Cid cid, byte[] block) {
    if (BlockDecoder.matches(cid, block)) {
      return block;
    }
    if (!BlockDecoder.knowsHash(cid)) {
      throw new Rejection(501, "the gateway cannot verify the hash function of " + cid);
    }
    damaged(daemon, cid, "it returned a damaged copy of the block ");
    return null;
  }

  /// Starts a stream of the blocks below a CID, unless one is in progress.
  void expect(Cid cid, String selector) {
    Holder daemon = streamSource(cid);
    if (daemon == null) {
      return;
    }
    try {
      if (send(daemon, cid + "?format=car&" + selector, "").status() != 200) {
        release();
        return;
      }
      stream = new BlockStream.Car(CarReader.open(current().body()));
      if (isStreaming() && isUpcoming(cid)) {
        takeUpcoming();
      }
    } catch (IOException | ProblemException e) {
      endStream(e);
    }
  }

  /// Implements `Blocks.expectParts`. Inner nodes are few, and need no stream.
  boolean expectParts(Cid node, long offset, List<FilePart> parts) {
    if (rebuildsLeaves && parts.getFirst().size() > LeafStream.LEAF_BYTES_MAX) {
      return true;
    }
    if (!rebuildsLeaves
        || parts.stream().anyMatch(part -> part.size() > LeafStream.LEAF_BYTES_MAX)) {
      return false;
    }
    Holder daemon = streamSource(node);
    if (daemon == null) {
      return true;
    }
    long last = offset + parts.stream().mapToLong(FilePart::size).sum() - 1;
    try {
      // The name spares the daemon the detection of a type.
      String range = "Range: bytes=" + offset + "-" + last + "\r\n";
      if (send(daemon, node + "?filename=f.bin", range).status() / 100 == 2) {
        stream = new LeafStream(current().body(), parts);
      } else {
        rebuildsLeaves = false;
        release();
      }
    } catch (IOException e) {
      endStream(e);
    }
    return rebuildsLeaves;
  }

  /// Selects the holder for a new stream, or returns null. A daemon fetches the blocks that such a
  /// response lacks, so it must have `NoFetch` or a complete replica.
  private @Nullable Holder streamSource(Cid cid) {
    if (isStreaming()) {
      return null;
    }
    Holder daemon = holder == null ? sources.next(cid, Set.of()) : holder;
    if (daemon == null || !(daemon.noFetch() || sources.hasWhole(daemon))) {
      return null;
    }
    holder = daemon;
    return daemon;
  }

  /// Returns whether a stream has another block.
  boolean isStreaming() {
    try {
      if (stream != null && upcoming == null) {
        upcoming = stream.next();
        if (upcoming == null) {
          release();
        }
      }
    } catch (IOException | ProblemException e) {
      endStream(e);
    }
    return stream != null;
  }

  private boolean isUpcoming(Cid cid) {
    return upcoming != null && upcoming.cid().multihash().equals(cid.multihash());
  }

  private byte[] takeUpcoming() throws IOException {
    CarReader.Section section = Objects.requireNonNull(upcoming);
    upcoming = null;
    reserve(section.bytes());
    return Objects.requireNonNull(stream).data(section);
  }

  private byte @Nullable [] fromStream(Cid cid, Set<Holder> tried) {
    Holder daemon = Objects.requireNonNull(holder);
    try {
      if (isUpcoming(cid) && stream instanceof LeafStream) {
        byte[] block = takeUpcoming();
        if (BlockDecoder.matches(cid, block)) {
          return block;
        }
        // Only the stored block can show whether the daemon has damage.
        rebuildsLeaves = false;
      } else if (isUpcoming(cid)) {
        byte[] block = verified(daemon, cid, takeUpcoming());
        if (block != null) {
          return block;
        }
        tried.add(daemon);
      }
      release();
    } catch (IOException | ProblemException e) {
      endStream(e);
    }
    return null;
  }

  /// Daemons end a stream in various ways, also because of a slow reader. Only a timeout counts as
  /// a failure, because the next request would have to wait again.
  private void endStream(Exception cause) {
    if (connection != null && connection.timedOut()) {
      failed(Objects.requireNonNull(holder), cause);
      holder = null;
    }
    release();
  }

  private void reserve(long blockBytes) throws IOException {
    if (blockBytes > BLOCK_BYTES_MAX) {
      throw new IOException("a block is larger than " + (BLOCK_BYTES_MAX >> 20) + " MiB");
    }
    memory.addBlock(blockBytes);
  }

  /// Kubo makes no DNSLink lookup for a host that is an IP address.
  private HolderConnection.Head send(Holder daemon, String target, String headers)
      throws IOException {
    String request =
        "GET /ipfs/"
            + target
            + " HTTP/1.1\r\nHost: 127.0.0.1\r\nVia: "
            + Holder.VIA
            + "\r\n"
            + headers
            + "\r\n";
    URI url = daemon.url();
    connection = pool.reuse(url);
    if (connection != null) {
      try {
        return connection.send(request, buffer);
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
    return connection.send(request, buffer);
  }

  private void damaged(Holder daemon, Cid cid, String reason) {
    pool.failed(daemon, reason + cid);
    sources.reportDamage(daemon, cid);
    failure = new Rejection(502, "no peer has an intact copy of the block " + cid);
  }

  private void failed(Holder daemon, Exception cause) {
    boolean timedOut = connection != null && connection.timedOut();
    daemon.failed();
    pool.failed(daemon, timedOut ? "timed out" : LogText.line(cause));
    failure =
        new Rejection(timedOut ? 504 : 502, "the peers that store the content are not responding");
  }

  private HolderConnection current() {
    return Objects.requireNonNull(connection);
  }

  private void release() {
    stream = null;
    upcoming = null;
    if (connection != null) {
      pool.release(connection);
      connection = null;
    }
  }

  @Override
  public void close() {
    release();
    pool.recycle(buffer);
  }
}
