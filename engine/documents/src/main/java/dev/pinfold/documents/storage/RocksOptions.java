package dev.pinfold.documents.storage;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksObject;
import org.rocksdb.SstFileManager;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.Statistics;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.TickerType;
import org.rocksdb.WALRecoveryMode;

/// The RocksDB options of the tables. Owns their native handles.
final class RocksOptions implements AutoCloseable {

  /// Block size of documents. Blocks are compressed one by one, so larger ones take less room, and
  /// each uncached read takes longer: for pins, 16 KiB take 6 % less than 8 KiB.
  private static final int DOCUMENTS_BLOCK = 16 << 10;

  private static final int BLOCK = 8 << 10;

  /// Memory table of the small tables. All are flushed when one is full, and a change takes up to
  /// 150 bytes: this is as many commits as fill those of documents.
  private static final long SMALL_BUFFER = 32 << 20;

  /// An index file is compacted early if this many consecutive entries contain [#DELETIONS]
  /// tombstones, which readers of a drained queue would have to skip. Scattered tombstones must not
  /// trigger it: they overlap the whole index, so every flush would rewrite all of it.
  private static final long DELETIONS_AMONG = 32_768;

  private static final long DELETIONS = DELETIONS_AMONG - DELETIONS_AMONG / 16;

  /// Disables the trigger on the share of tombstones in a whole file.
  private static final double DELETIONS_OF_FILE = 0;

  /// Compactions write each index to its own files, so that a queue is compacted without the
  /// others.
  private static final int INDEX_ID_BYTES = 4;

  /// The fastest: most of a pin is a hash, which no level makes shorter.
  private static final int ZSTD_LEVEL = 1;

  private static final int SHARDS_BY_SIZE = -1;

  /// Part of the cache that is for indexes and filters of files first, so that a scan does not push
  /// them out.
  private static final double INDEX_SHARE = 0.5;

  private final List<AutoCloseable> natives = new ArrayList<>();
  private final LRUCache blockCache;

  /// Counts only: times and sizes would cost each read more than they tell.
  private final Statistics statistics;

  private final SstFileManager files;
  private final DBOptions database;
  private final List<ColumnFamilyDescriptor> families = new ArrayList<>();

  RocksOptions(StoreOptions options) {
    this(options, 0);
  }

  /// @param journalBytes of logs to keep that the database does not need itself
  RocksOptions(StoreOptions options, long journalBytes) {
    this.blockCache =
        keep(
            new LRUCache(
                options.blockCacheBytes() - RecordCache.share(options),
                SHARDS_BY_SIZE,
                false,
                INDEX_SHARE));
    this.statistics = keep(new Statistics(EnumSet.allOf(HistogramType.class)));
    this.files = keep(Trash.ofRocks());
    this.database =
        keep(
            new DBOptions()
                .setStatistics(statistics)
                .setSstFileManager(files)
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setParanoidChecks(true)
                // LogSurvey has cut off what a crash left. All else that cannot be read is damage.
                .setWalRecoveryMode(WALRecoveryMode.AbsoluteConsistency)
                // All tables are flushed together, so the log after a flush can be truncated at any
                // point.
                .setAtomicFlush(true)
                .setMaxBackgroundJobs(Math.max(2, Runtime.getRuntime().availableProcessors()))
                .setBytesPerSync(1 << 20)
                .setAllowConcurrentMemtableWrite(false)
                .setEnableWriteThreadAdaptiveYield(false)
                .setMaxTotalWalSize(512L << 20)
                .setWalSizeLimitMB(Math.ceilDiv(journalBytes, 1 << 20))
                .setKeepLogFileNum(4)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL));
    for (Table table : Table.values()) {
      families.add(
          new ColumnFamilyDescriptor(
              table.familyName().getBytes(StandardCharsets.UTF_8), family(table, options)));
    }
  }

  private ColumnFamilyOptions family(Table table, StoreOptions options) {
    BlockBasedTableConfig blocks =
        new BlockBasedTableConfig()
            .setBlockCache(blockCache)
            .setBlockSize(table == Table.DOCUMENTS ? DOCUMENTS_BLOCK : BLOCK)
            .setFormatVersion(5)
            // In parts, so that a miss of the cache reads a block and not a file's whole filter.
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setMetadataBlockSize(BLOCK)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    if (table == Table.DOCUMENTS) {
      blocks.setFilterPolicy(keep(new BloomFilter(10))).setWholeKeyFiltering(true);
    }
    boolean large = table == Table.DOCUMENTS || table == Table.INDEXES;
    // The Java API has property collectors for database options only; a family inherits them.
    Options collecting = keep(new Options());
    if (table == Table.INDEXES) {
      // A flush can trigger a compaction of the whole first level, so that level must be small.
      collecting.setMaxBytesForLevelBase(options.writeBufferBytes());
      collecting.setSstPartitionerFactory(
          keep(new SstPartitionerFixedPrefixFactory(INDEX_ID_BYTES)));
      collecting.setTablePropertiesCollectorFactory(
          List.of(
              keep(
                  TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                      DELETIONS_AMONG, DELETIONS, DELETIONS_OF_FILE))));
    }
    return keep(
        new ColumnFamilyOptions(collecting)
            .setTableFormatConfig(blocks)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
            .setBottommostCompressionOptions(
                keep(new CompressionOptions().setLevel(ZSTD_LEVEL).setEnabled(true)))
            .setLevelCompactionDynamicLevelBytes(true)
            .setWriteBufferSize(large ? options.writeBufferBytes() : SMALL_BUFFER)
            .setMaxWriteBufferNumber(4)
            .setMemtablePrefixBloomSizeRatio(table == Table.DOCUMENTS ? 0.01 : 0)
            .setMemtableWholeKeyFiltering(table == Table.DOCUMENTS));
  }

  private <T extends AutoCloseable> T keep(T handle) {
    natives.add(handle);
    return handle;
  }

  DBOptions database() {
    return database;
  }

  /// See [Trash#bound].
  void boundTrash() {
    Trash.bound(files);
  }

  /// What the cache of blocks has, and how often what was looked for was there.
  Map<String, Long> cache() {
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("cache_bytes", blockCache.getUsage());
    figures.put("cache_hits", statistics.getTickerCount(TickerType.BLOCK_CACHE_HIT));
    figures.put("cache_misses", statistics.getTickerCount(TickerType.BLOCK_CACHE_MISS));
    return figures;
  }

  /// Those of one table, for the caller to close.
  Options ofTable(Table table) {
    return new Options(database, families.get(table.ordinal()).getOptions());
  }

  /// The families of the tables, in their order.
  List<ColumnFamilyDescriptor> families() {
    return families;
  }

  @Override
  public void close() {
    for (AutoCloseable handle : natives.reversed()) {
      if (handle instanceof RocksObject object) {
        object.close();
      }
    }
  }
}
