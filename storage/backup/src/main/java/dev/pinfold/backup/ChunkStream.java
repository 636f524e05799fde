package dev.pinfold.backup;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.List;

/// Reads chunks as one stream. Reads throw the problems of an [Archive].
class ChunkStream extends InputStream {

  private final Archive archive;
  private final Iterator<Chunk> chunks;
  private InputStream current = InputStream.nullInputStream();

  ChunkStream(Archive archive, List<Chunk> chunks) {
    this.archive = archive;
    this.chunks = chunks.iterator();
  }

  private InputStream current() throws IOException {
    while (current.available() == 0 && chunks.hasNext()) {
      Chunk chunk = chunks.next();
      current =
          new ByteArrayInputStream(Zstd.decompress(archive.require(chunk.name()), chunk.length()));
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
