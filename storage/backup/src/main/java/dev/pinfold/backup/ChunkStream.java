package dev.pinfold.backup;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Reads chunks as one stream. Reads throw the problems of an [Archive].
class ChunkStream extends InputStream {

  private final Iterator<Supplier<byte[]>> chunks;

  private InputStream current = InputStream.nullInputStream();

  ChunkStream(Archive archive, List<Chunk> chunks) {
    this(readers(archive, chunks.stream()));
  }

  ChunkStream(Stream<Supplier<byte[]>> chunks) {
    this.chunks = chunks.iterator();
  }

  static Stream<Supplier<byte[]>> readers(Archive archive, Stream<Chunk> chunks) {
    return chunks.map(
        chunk -> () -> Zstd.decompress(archive.require(chunk.name()), chunk.length()));
  }

  private InputStream current() throws IOException {
    while (current.available() == 0 && chunks.hasNext()) {
      current = new ByteArrayInputStream(chunks.next().get());
    }
    return current;
  }

  @Override
  public int read() throws IOException {
    return current().read();
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    return current().read(into, offset, length);
  }
}
