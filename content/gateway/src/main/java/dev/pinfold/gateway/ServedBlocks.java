package dev.pinfold.gateway;

import dev.pinfold.gateway.dag.Blocks;
import dev.pinfold.gateway.dag.DagPath;
import dev.pinfold.gateway.dag.FilePart;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.pins.access.AccessDecision.Grant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The blocks of one response. They come from the cache or the holders, and are subject to the
/// denylist and to the restrictions of other owners.
final class ServedBlocks implements Blocks, AutoCloseable {

  /// How often a long response checks the denylist again.
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Gateway gateway;
  private final ReaderRequest request;
  private final Grant grant;
  private final Reservation memory;
  private final RootSources sources;
  private final boolean cacheable;

  /// One version selects the response, so that a reload cannot produce a mixture of two.
  private Takedowns takedowns;

  private @Nullable HolderReader holders;
  private @Nullable DagPath current;
  private long checkedNanos = System.nanoTime();

  /// The last block is often read again: once for the headers, and once for the body.
  private @Nullable Multihash lastHash;

  private byte[] last = {};
  private boolean usedCache;

  ServedBlocks(
      Gateway gateway,
      ReaderRequest request,
      Grant grant,
      Takedowns takedowns,
      Reservation memory) {
    this.gateway = gateway;
    this.request = request;
    this.grant = grant;
    this.takedowns = takedowns;
    this.memory = memory;
    this.sources =
        new RootSources(
            () -> gateway.fleet().holders(),
            request.target().root(),
            grant.pins(),
            () ->
                request.decide(
                            gateway.access, gateway.settings.proxies(), request.target().segments())
                        instanceof Grant current
                    ? current.pins()
                    : null);
    this.cacheable = sources.hasReplica();
  }

  private HolderReader holders() {
    if (holders == null) {
      holders = new HolderReader(gateway.connections, sources, memory);
    }
    return holders;
  }

  @Override
  public byte[] read(Cid cid) {
    Multihash hash = cid.multihash();
    if (hash.code() == Multihash.IDENTITY) {
      return hash.digest();
    }
    if (holders != null && holders.isStreaming()) {
      lastHash = null;
      last = holders.read(cid);
    } else if (!Objects.equals(hash, lastHash)) {
      last = fromCacheOrHolder(cid);
      lastHash = hash;
    }
    return last;
  }

  private byte[] fromCacheOrHolder(Cid cid) {
    byte[] block = cacheable ? gateway.cache.get(cid.multihash()) : null;
    if (block == null) {
      block = holders().read(cid);
      if (cacheable) {
        gateway.cache.offer(cid.multihash(), block);
      }
    } else {
      // A slow reader keeps the block in memory after its eviction.
      memory.addBlock(block.length);
      usedCache = true;
    }
    return block;
  }

  @Override
  public void expect(Cid cid, String selector) {
    if (!request.isHead()) {
      holders().expect(cid, selector);
    }
  }

  @Override
  public boolean expectParts(Cid node, long offset, List<FilePart> parts) {
    return request.isHead() || holders().expectParts(node, offset, parts);
  }

  @Override
  public void check(Cid cid, String subpath) {
    takedowns.requireAllowed(cid, subpath);
    if (!grant.wholeDag()
        && !cid.multihash().equals(request.target().root().multihash())
        && !gateway.access.permitsBelow(grant, cid)) {
      throw new Rejection(403, "the path leads to restricted content");
    }
  }

  @Override
  public void enter(DagPath path) {
    path.forEachSuffix(takedowns::requireAllowed);
    check(path.cid(), "");
    current = path;
  }

  /// Applies takedowns that have arrived since the current path was checked.
  void recheck() {
    if (current != null && System.nanoTime() - checkedNanos > RECHECK_NANOS) {
      checkedNanos = System.nanoTime();
      takedowns = gateway.takedowns.get();
      current.forEachSuffix(takedowns::requireAllowed);
    }
  }

  @Override
  public void reserve(long bytes) {
    memory.add(bytes);
  }

  /// Reads the end of a finished stream, so that its connection can be reused.
  void finish() {
    if (holders != null) {
      holders.isStreaming();
    }
  }

  /// Returns whether the response has needed no daemon, but only the cache.
  boolean isCacheHit() {
    return usedCache && holders == null;
  }

  @Override
  public void close() {
    if (holders != null) {
      holders.close();
    }
  }
}
