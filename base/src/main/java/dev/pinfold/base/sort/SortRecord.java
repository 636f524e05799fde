package dev.pinfold.base.sort;

/// A key and a value for an [ExternalSorter]. Keys are compared as unsigned bytes.
public interface SortRecord {

  byte[] key();

  byte[] value();

  /// Returns a record that shares the arrays.
  static SortRecord of(byte[] key, byte[] value) {
    return new SortRecord() {
      @Override
      public byte[] key() {
        return key;
      }

      @Override
      public byte[] value() {
        return value;
      }
    };
  }
}
