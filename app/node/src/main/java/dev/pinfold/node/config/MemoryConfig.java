package dev.pinfold.node.config;

/// The storage engine's memory, which is in addition to the Java heap.
/// @param writeBufferBytes the size of one write buffer; a large table has up to four
public record MemoryConfig(long blockCacheBytes, long writeBufferBytes) {

  static MemoryConfig read(ConfigReader reader) {
    return new MemoryConfig(
        reader.get(Settings.MEMORY_BLOCK_CACHE), reader.get(Settings.MEMORY_WRITE_BUFFER));
  }
}
