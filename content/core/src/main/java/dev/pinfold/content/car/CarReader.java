package dev.pinfold.content.car;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a CAR file of version 1 or 2 as a stream, and copies it as version 1, which is the only
/// version that Kubo's RPC API accepts. The daemon verifies the hashes of the blocks.
public final class CarReader {

  /// The maximum size of a header, which is enough for more than 10,000 roots.
  public static final int HEADER_BYTES_MAX = 512 << 10;

  private static final int DIGEST_BYTES_MAX = 4 << 10;
  private static final String V2_PRAGMA = "a16776657273696f6e02";

  /// The header of version 2 has 16 bytes of flags, the offset and size of the payload, and the
  /// offset of the index.
  private static final int V2_HEADER_BYTES = 40;

  /// Receives the contents of a file. Its methods may throw to end the copy.
  public interface Listener {
    void root(Cid cid);

    /// Announces a block before its data is copied.
    void block(Cid cid, long bytes);
  }

  private final PushbackInputStream in;

  /// The bytes that were parsed but not yet copied.
  private final ByteArrayOutputStream parsed = new ByteArrayOutputStream();

  private long position;

  private CarReader(InputStream in) {
    this.in = new PushbackInputStream(in);
  }

  /// Copies a file. The index of version 2 stays unread.
  ///
  /// @throws ProblemException `invalid_car`
  public static void copy(InputStream in, OutputStream out, Listener listener) throws IOException {
    new CarReader(in).copyTo(out, listener);
  }

  /// The start of a block's section.
  ///
  /// @param bytes the length of the block's data
  public record Section(Cid cid, long bytes) {}

  /// Reads the header of a file of version 1, for a caller that continues with [#next].
  ///
  /// @throws ProblemException `invalid_car`
  public static CarReader open(InputStream in) throws IOException {
    CarReader reader = new CarReader(in);
    if (CarHeader.roots(ByteBuffer.wrap(reader.header())) == null) {
      throw reader.invalid("invalid header");
    }
    return reader;
  }

  /// Returns the next section, or null at the end. Read all of its [#data] before the next call.
  ///
  /// @throws ProblemException `invalid_car`
  public @Nullable Section next() throws IOException {
    return hasMore() ? section(OutputStream.nullOutputStream()) : null;
  }

  /// Reads data of the current section.
  ///
  /// @throws ProblemException `invalid_car`
  public byte[] data(int length) throws IOException {
    byte[] data = new byte[length];
    if (in.readNBytes(data, 0, length) < length) {
      throw invalid("the file is truncated");
    }
    position += length;
    return data;
  }

  /// Skips data of the current section.
  void skip(int length) throws IOException {
    try {
      in.skipNBytes(length);
    } catch (EOFException _) {
      throw invalid("the file is truncated");
    }
    position += length;
  }

  private void copyTo(OutputStream out, Listener listener) throws IOException {
    byte[] header = header();
    boolean version2 = Arrays.equals(header, HexFormat.of().parseHex(V2_PRAGMA));
    long end = version2 ? skipToPayload() : Long.MAX_VALUE;
    List<Cid> roots = CarHeader.roots(ByteBuffer.wrap(version2 ? header() : header));
    if (roots == null) {
      throw invalid("invalid header");
    }
    roots.forEach(listener::root);
    flush(out);
    while (version2 ? position < end : hasMore()) {
      copyBlock(out, listener);
    }
    if (position > end) {
      throw invalid("the payload is longer than the header declares");
    }
  }

  private byte[] header() throws IOException {
    long length = varint();
    if (length > HEADER_BYTES_MAX) {
      throw invalid("invalid header");
    }
    return read((int) length, "invalid header");
  }

  /// Returns the position at which the payload ends.
  private long skipToPayload() throws IOException {
    ByteBuffer header =
        ByteBuffer.wrap(read(V2_HEADER_BYTES, "invalid header")).order(ByteOrder.LITTLE_ENDIAN);
    long offset = header.getLong(16);
    long end = offset + header.getLong(24);
    if (offset < position || end <= offset) {
      throw invalid("invalid header of version 2");
    }
    parsed.reset();
    transfer(offset - position, OutputStream.nullOutputStream());
    return end;
  }

  private void copyBlock(OutputStream out, Listener listener) throws IOException {
    Section section = section(out);
    listener.block(section.cid(), section.bytes());
    flush(out);
    transfer(section.bytes(), out);
  }

  private Section section(OutputStream out) throws IOException {
    long length = varint();
    flush(out);
    // A version 0 CID is a bare multihash. Version 1 continues with a codec and a hash function.
    if (varint() == 1) {
      varint();
      varint();
    }
    long digest = varint();
    if (digest > DIGEST_BYTES_MAX || parsed.size() + digest > length) {
      throw invalid("a block has an invalid CID");
    }
    read((int) digest, "the file is truncated");
    return new Section(parsedCid(), length - parsed.size());
  }

  private Cid parsedCid() {
    try {
      return Cid.of(parsed.toByteArray());
    } catch (ProblemException e) {
      throw invalid("a block has an invalid CID: " + e.problem().message());
    }
  }

  private void transfer(long bytes, OutputStream out) throws IOException {
    for (long left = bytes; left > 0; ) {
      left -= read((int) Math.min(left, 16 << 10), "the file is truncated").length;
      flush(out);
    }
  }

  /// Reads an unsigned number of up to 35 bits.
  private long varint() throws IOException {
    long value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      byte next = read(1, "the file is truncated")[0];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw invalid("a length is too large");
  }

  private byte[] read(int length, String ifShort) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw invalid(ifShort);
    }
    position += length;
    parsed.writeBytes(bytes);
    return bytes;
  }

  private boolean hasMore() throws IOException {
    int next = in.read();
    if (next >= 0) {
      in.unread(next);
    }
    return next >= 0;
  }

  private void flush(OutputStream out) throws IOException {
    parsed.writeTo(out);
    parsed.reset();
  }

  private ProblemException invalid(String reason) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_CAR, "The CAR file is invalid.")
            .with("reason", reason)
            .with("offset", position));
  }
}
