package dev.pinfold.gateway;

import dev.pinfold.content.blocks.DagScope;
import dev.pinfold.content.car.CarReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies a CAR response, checks each block's CID, and detects truncation. Kubo ends the response
/// regularly when a block is missing, so this class follows its depth-first traversal.
final class CarCheck implements CarReader.Listener {

  static final String TYPE = "application/vnd.ipld.car";

  private static final System.Logger LOG = System.getLogger(CarCheck.class.getName());
  private static final int BLOCK_BYTES_MAX = 4 << 20;
  private static final int LINK_BYTES = 256;

  /// The heap that parsing needs per byte of a block.
  private static final int PARSING_FACTOR = 4;

  private final Retrieval retrieval;
  private final DagScope scope;
  private final Consumer<Cid> check;
  private final Reservation memory;

  /// The traversal's stack, whose last entry is next. Kubo skips the blocks that it has sent.
  private final SequencedMap<Multihash, DagScope.Link> expected = new LinkedHashMap<>();

  private final ByteArrayOutputStream section = new ByteArrayOutputStream();
  private DagScope.@Nullable Link collecting;
  private long dataBytes;
  private long unwritten;
  private long reserved;
  private boolean hasHeader;

  /// @param check throws if a block must not be served
  CarCheck(Retrieval retrieval, String query, Consumer<Cid> check, Reservation memory) {
    this.retrieval = retrieval;
    this.scope =
        new DagScope(Target.parameter(query, "dag-scope"), Target.parameter(query, "entity-bytes"));
    this.check = check;
    this.memory = memory;
  }

  /// Copies the whole response.
  ///
  /// @throws Rejection if a block is rejected, or no holder has all blocks
  void copyTo(OutputStream out) throws IOException {
    CarReader.copy(
        new Input(),
        new FilterOutputStream(out) {
          @Override
          public void write(byte[] bytes, int from, int length) throws IOException {
            collect(bytes, from, length);
            this.out.write(bytes, from, length);
          }
        },
        this);
  }

  @Override
  public void root(Cid cid) {
    hasHeader = true;
    expect(new DagScope.Link(cid, 0));
  }

  @Override
  public void block(Cid cid, long bytes) {
    check.accept(cid);
    Multihash hash = cid.multihash();
    DagScope.Link link = expected.get(hash);
    while (expected.containsKey(hash)) {
      expected.pollLastEntry();
    }
    collecting = cid.codec() == Cid.RAW || bytes > BLOCK_BYTES_MAX ? null : link;
    dataBytes = bytes;
    unwritten = cid.bytes().length + bytes;
    section.reset();
    long needed =
        (long) expected.size() * LINK_BYTES + (collecting == null ? 0 : PARSING_FACTOR * bytes);
    if (needed > reserved) {
      memory.add(needed - reserved);
      reserved = needed;
    }
  }

  private void collect(byte[] bytes, int from, int length) {
    unwritten = Math.max(0, unwritten - length);
    DagScope.Link link = collecting;
    if (link != null) {
      section.write(bytes, from, length);
      if (unwritten == 0) {
        collecting = null;
        expand(
            link,
            Arrays.copyOfRange(
                section.toByteArray(), section.size() - (int) dataBytes, section.size()));
      }
    }
  }

  private void expect(DagScope.Link link) {
    Multihash hash = link.cid().multihash();
    if (hash.code() == Multihash.IDENTITY) {
      expand(link, hash.digest());
    } else {
      expected.putLast(hash, link);
    }
  }

  private void expand(DagScope.Link link, byte[] block) {
    try {
      scope.children(link, block).reversed().forEach(this::expect);
    } catch (IOException e) {
      // The block is still what the reader asked for.
      LOG.log(System.Logger.Level.DEBUG, "cannot read the links of " + link.cid(), e);
    }
  }

  /// The blocks that are still expected are duplicates if the daemon can read them.
  private boolean isComplete() {
    return hasHeader
        && unwritten == 0
        && expected.reversed().values().stream().allMatch(link -> retrieval.canRead(link.cid()));
  }

  private final class Input extends InputStream {

    private ByteBuffer part = ByteBuffer.allocate(0);

    private boolean hasMore() {
      while (!part.hasRemaining()) {
        ByteBuffer next = retrieval.read();
        if (next != null) {
          part = next;
        } else if (isComplete()) {
          return false;
        } else {
          retrieval.resumeTruncated();
        }
      }
      return true;
    }

    @Override
    public int read() {
      return hasMore() ? part.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] bytes, int from, int length) {
      if (length > 0 && !hasMore()) {
        return -1;
      }
      int count = Math.min(length, part.remaining());
      part.get(bytes, from, count);
      return count;
    }
  }
}
