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
  private final Hold hold;
  private InputStream current = InputStream.nullInputStream();

  /// @param hold is renewed while the stream is read
  ChunkStream(Archive archive, List<Chunk> chunks, Hold hold) {
    this.archive = archive;
    this.chunks = chunks.iterator();
    this.hold = hold;
  }

  private InputStream current() throws IOException {
    // A slow reader can spend longer on one chunk than a hold lasts.
    hold.keep();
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
