package dev.pinfold.documents.storage;

import dev.pinfold.base.ProblemException;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/// Scans a key range with a RocksDB iterator. It owns the iterator's options.
final class RocksCursor implements RecordCursor {
  private final ReadOptions options;
  private final Slice lowerBound;
  private final Slice upperBound;
  private final RocksIterator iterator;
  private final boolean descending;
  private final Function<RocksDBException, ProblemException> failures;
  private boolean positioned = true;

  RocksCursor(
      Function<ReadOptions, RocksIterator> open,
      byte[] from,
      byte[] to,
      boolean descending,
      Function<RocksDBException, ProblemException> failures) {
    this.lowerBound = new Slice(from);
    this.upperBound = new Slice(to);
    this.options =
        new ReadOptions().setIterateLowerBound(lowerBound).setIterateUpperBound(upperBound);
    this.iterator = open.apply(options);
    this.descending = descending;
    this.failures = failures;
    if (descending) {
      iterator.seekToLast();
    } else {
      iterator.seek(from);
    }
  }

  @Override
  public boolean next() {
    if (positioned) {
      positioned = false;
    } else if (descending) {
      iterator.prev();
    } else {
      iterator.next();
    }
    if (iterator.isValid()) {
      return true;
    }
    try {
      iterator.status();
    } catch (RocksDBException e) {
      throw failures.apply(e);
    }
    return false;
  }

  @Override
  public byte[] key() {
    return iterator.key();
  }

  @Override
  public byte[] value() {
    return iterator.value();
  }

  @Override
  public int valueLength() {
    return iterator.value(new byte[1]);
  }

  @Override
  public void seek(byte[] key) {
    if (descending) {
      iterator.seekForPrev(key);
    } else {
      iterator.seek(key);
    }
    positioned = true;
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    upperBound.close();
    lowerBound.close();
  }
}
