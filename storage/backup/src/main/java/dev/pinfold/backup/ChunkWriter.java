package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Uploads a stream of bytes as chunks. Existing chunks are replaced, because they may be damaged.
///
/// Not thread-safe. The caller needs a [Hold] until the list of the chunks is stored.
final class ChunkWriter {

  private final Archive archive;
  private final List<Chunk> chunks = new ArrayList<>();
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private long offset;
  private String file;

  /// @param file the name of the first stream
  ChunkWriter(Archive archive, String file) {
    this.archive = archive;
    this.file = file;
  }

  void add(byte[] piece) {
    for (int at = 0; at < piece.length; ) {
      int count = Math.min(piece.length - at, Chunk.BYTES - buffer.size());
      buffer.write(piece, at, count);
      at += count;
      if (buffer.size() == Chunk.BYTES) {
        flush();
      }
    }
  }

  /// Ends the current stream and starts another.
  void next(String name) {
    flush();
    file = name;
    offset = 0;
  }

  /// Uploads the buffered bytes.
  void flush() {
    byte[] bytes = buffer.toByteArray();
    Chunk chunk = Chunk.of(file, offset, bytes);
    archive.put(chunk.name(), Zstd.compress(bytes));
    chunks.add(chunk);
    offset += bytes.length;
    buffer.reset();
  }

  /// Returns the uncompressed size of the uploaded chunks.
  long bytes() {
    return chunks.stream().mapToLong(Chunk::length).sum();
  }

  /// Checks that all uploaded chunks still exist, and returns their list.
  byte[] list() {
    requireStored(archive, chunks);
    return chunks.stream().map(Chunk::line).collect(Collectors.joining()).getBytes(UTF_8);
  }

  List<Chunk> chunks() {
    return List.copyOf(chunks);
  }

  /// Checks that chunks exist.
  static void requireStored(Archive archive, List<Chunk> chunks) {
    if (!archive
        .list(Chunk.FOLDER)
        .keySet()
        .containsAll(chunks.stream().map(Chunk::name).toList())) {
      throw Archive.damaged("chunks were deleted while a backup was in progress");
    }
  }
}
