package dev.pinfold.documents.storage;

/// Memory limits of the storage.
///
/// @param blockCacheBytes size of the caches of records and of data, index and filter blocks
/// @param writeBufferBytes size of one memtable; up to four of each large table may exist
public record StoreOptions(long blockCacheBytes, long writeBufferBytes) {

  public static final StoreOptions DEFAULT = new StoreOptions(256L << 20, 64L << 20);
}
