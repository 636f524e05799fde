package dev.pinfold.files;

import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.tukaani.xz.BasicArrayCache;
import org.tukaani.xz.MemoryLimitException;
import org.tukaani.xz.XZIOException;
import org.tukaani.xz.XZInputStream;

/// Reads a file as UTF-8 without a byte order mark. Decompresses gzip, zstd, xz and zip, and
/// decodes with [TextFile]. Other compression formats are rejected with a hint that names the
/// command to decompress them.
///
/// The format is detected on the first read, so errors in the header surface there. Detection reads
/// as few bytes as possible, because the input may be interactive.
///
/// Time and memory are linear in the size of the file: the number of compression layers, the memory
/// of their decoders and the decompressed size are limited.
///
/// Not thread-safe.
public final class PlainInput extends InputStream {

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int HEAD_BYTES = 8;

  /// First bytes, and the command that unpacks.
  private static final Map<String, String> UNPACKED_BY =
      Map.of("425a68", "bzip2 -dc", "04224d18", "lz4 -dc", "377abcaf271c", "7z x -so");

  private static final String GZIP = "1f8b";
  private static final String ZSTD = "28b52ffd";
  private static final String XZ = "fd377a585a00";
  private static final String ZIP = "504b0304";

  /// First bytes that take more than two to know.
  private static final List<String> LONG_HEADS =
      Stream.concat(Stream.of(ZSTD, XZ, ZIP), UNPACKED_BY.keySet().stream()).toList();

  /// What a file of xz may ask for: its own most is 64 MiB, with room.
  private static final int XZ_KIB_MAX = 80 << 10;

  /// The window of an xz or zstd layer inside another one, as a power of two.
  private static final int INNER_WINDOW_LOG = 23;

  private static final int LAYERS_MAX = 8;

  /// All layers together may produce this much, plus [#RATIO_MAX] times the bytes read.
  private static final long EXPANSION_BYTES = 1L << 30;

  /// About twice the highest ratio that gzip can reach.
  private static final int RATIO_MAX = 2_000;

  private final InputStream raw;
  private final Charset charset;
  private final String reader;
  private InputStream plain = InputStream.nullInputStream();
  private final LongConsumer reserve;
  private boolean opened;
  private int layers;
  private boolean hasWindow;

  /// The decoders that hold native memory until they are closed.
  private final List<InputStream> decoders = new ArrayList<>();

  /// The bytes that the layers may still produce.
  private long allowance = EXPANSION_BYTES;

  /// Reads `raw`; the caller closes it.
  ///
  /// @param charset the encoding of a file without a byte order mark
  /// @param reader the command that can read the file from standard input, once it is unpacked
  public PlainInput(InputStream raw, Charset charset, String reader) {
    this(raw, charset, reader, _ -> {});
  }

  /// @param reserve is called with the size of a decoder's large buffers before they are allocated,
  ///     and throws to reject the file
  public PlainInput(InputStream raw, Charset charset, String reader, LongConsumer reserve) {
    this.charset = charset;
    this.reserve = reserve;
    this.raw = raw;
    this.reader = reader;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    try {
      if (!opened) {
        opened = true;
        InputStream unpacked =
            unpacked(new BufferedInputStream(new Metered(raw, RATIO_MAX), BUFFER_BYTES));
        plain = TextFile.asUtf8(unpacked, charset, "The file");
      }
      return plain.read(into, offset, length);
    } catch (TextFile.InvalidTextException e) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.NOT_UTF8, e.getMessage() + "."), e);
    } catch (MemoryLimitException e) {
      throw new ProblemException(compressed("xz -dc").problem(), e);
    } catch (XZIOException | ZstdIOException e) {
      // However it was packed, broken data is one failure.
      ZipException broken = new ZipException(e.getMessage());
      broken.initCause(e);
      throw broken;
    }
  }

  private static String head(BufferedInputStream in) throws IOException {
    in.mark(HEAD_BYTES);
    StringBuilder head = new StringBuilder();
    while (head.length() < 4 || LONG_HEADS.stream().anyMatch(known -> isOpen(known, head))) {
      int next = in.read();
      if (next < 0) {
        break;
      }
      head.append(HexFormat.of().toHexDigits((byte) next));
    }
    in.reset();
    return head.toString();
  }

  private static boolean isOpen(String known, CharSequence head) {
    return known.length() > head.length() && known.startsWith(head.toString());
  }

  private BufferedInputStream unpacked(BufferedInputStream in) throws IOException {
    String head = head(in);
    if (head.startsWith(GZIP)) {
      return again(new Gunzip(new Members(in)));
    }
    if (head.startsWith(ZSTD)) {
      ZstdInputStreamNoFinalizer zstd = new ZstdInputStreamNoFinalizer(in);
      decoders.add(zstd);
      if (hasWindow) {
        zstd.setLongMax(INNER_WINDOW_LOG);
      }
      hasWindow = true;
      return again(zstd);
    }
    if (head.startsWith(XZ)) {
      int kib = hasWindow ? (1 << INNER_WINDOW_LOG) / 1024 + 1024 : XZ_KIB_MAX;
      hasWindow = true;
      return again(new XZInputStream(in, kib, new ReservedArrays()));
    }
    if (head.startsWith(ZIP)) {
      ZipInputStream zip =
          new ZipInputStream(in, StandardCharsets.ISO_8859_1) {
            // Skipped entries are also read through this method.
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
              return account(super.read(into, offset, length), -1);
            }
          };
      return new BufferedInputStream(new OnlyFile(zip), BUFFER_BYTES);
    }
    for (Map.Entry<String, String> known : UNPACKED_BY.entrySet()) {
      if (head.startsWith(known.getKey())) {
        throw compressed(known.getValue());
      }
    }
    return in;
  }

  /// What was packed may be packed once more.
  private BufferedInputStream again(InputStream unpacked) throws IOException {
    if (++layers > LAYERS_MAX) {
      throw new ProblemException(tooCompressed().with("layers_max", LAYERS_MAX));
    }
    return unpacked(new BufferedInputStream(new Metered(unpacked, -1), BUFFER_BYTES));
  }

  private static Problem tooCompressed() {
    return Problem.of(
            Problem.Kind.LIMIT,
            ErrorCodes.TOO_COMPRESSED,
            "The file is compressed too many times or expands too much.")
        .with("next", "decompress the file first");
  }

  /// Frees the decoders' native memory. The underlying stream stays open.
  @Override
  public void close() throws IOException {
    for (InputStream decoder : decoders) {
      decoder.close();
    }
  }

  /// Accounts for bytes that were read, and checks for cancellation.
  ///
  /// @param credit what each byte adds to the allowance
  private int account(int count, int credit) {
    Operation.check();
    allowance += (long) credit * Math.max(0, count);
    if (allowance < 0) {
      throw new ProblemException(tooCompressed().with("ratio_max", RATIO_MAX));
    }
    return count;
  }

  /// Passes the bytes of one layer to [#account]. Closing it does not close its source.
  private final class Metered extends InputStream {

    private final InputStream in;
    private final int credit;

    Metered(InputStream in, int credit) {
      this.in = in;
      this.credit = credit;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return account(in.read(into, offset, length), credit);
    }
  }

  /// Reserves the largest array that the xz decoder needs, and reuses it for each block.
  private final class ReservedArrays extends BasicArrayCache {

    private int largest;

    @Override
    public byte[] getByteArray(int size, boolean fillWithZeros) {
      if (size > largest) {
        reserve.accept(size - largest);
        largest = size;
      }
      return super.getByteArray(size, fillWithZeros);
    }
  }

  /// Reads gzip without recursion. The JDK calls `read` again for each empty member.
  private static final class Gunzip extends GZIPInputStream {

    private boolean reading;

    Gunzip(InputStream in) throws IOException {
      super(in, BUFFER_BYTES);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (reading || length == 0) {
        return 0;
      }
      reading = true;
      try {
        int count;
        do {
          count = super.read(into, offset, length);
        } while (count == 0);
        return count;
      } finally {
        reading = false;
      }
    }
  }

  private ProblemException compressed(String command) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.UNKNOWN_COMPRESSION,
                "The file's compression format is not supported.")
            .with("next", command + " FILE | " + reader));
  }

  /// Reports correctly whether there is more: the decoder asks between the members of a file, and
  /// would take a pause of the network for the end.
  private static final class Members extends PushbackInputStream {

    Members(InputStream in) {
      super(in);
    }

    @Override
    public int available() throws IOException {
      int next = read();
      if (next < 0) {
        return 0;
      }
      unread(next);
      return 1;
    }
  }

  /// The one file of an archive, without what macOS adds.
  private static final class OnlyFile extends InputStream {

    private final ZipInputStream archive;
    private boolean begun;
    private boolean ended;

    OnlyFile(ZipInputStream archive) {
      this.archive = archive;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (!begun) {
        begun = true;
        ended = !nextFile();
      }
      int count = ended ? -1 : archive.read(into, offset, length);
      if (count < 0 && !ended) {
        ended = true;
        if (nextFile()) {
          throw refused(
              "The archive contains several files, and only the first was read.",
              "unzip the archive and import the other files separately");
        }
      }
      return count;
    }

    private boolean nextFile() throws IOException {
      for (ZipEntry entry = nextEntry(); entry != null; entry = nextEntry()) {
        String name = entry.getName();
        if (name.equals("[Content_Types].xml") || name.equals("mimetype")) {
          throw refused(
              "Spreadsheet workbooks are not supported.", "save the sheet as CSV in UTF-8");
        }
        if (!entry.isDirectory() && !name.startsWith("__MACOSX/") && !name.endsWith(".DS_Store")) {
          return true;
        }
      }
      return false;
    }

    private @Nullable ZipEntry nextEntry() throws IOException {
      try {
        return archive.getNextEntry();
      } catch (IllegalArgumentException e) {
        ZipException broken = new ZipException("invalid entry header");
        broken.initCause(e);
        throw broken;
      }
    }

    private static ProblemException refused(String message, String next) {
      return new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.UNUSABLE_ARCHIVE, message)
              .with("next", next));
    }
  }
}
