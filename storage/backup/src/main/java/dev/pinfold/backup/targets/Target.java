package dev.pinfold.backup.targets;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An object store for an archive. Each object fits in memory and has a name of the form
/// `FOLDER/NAME`. A folder may be nested in another.
///
/// An object becomes visible only when it is complete, and is durable when the call that stores it
/// returns. A failed call may still have taken effect.
///
/// Safe for use by many threads and processes.
public interface Target extends AutoCloseable {

  /// The maximum object size. A larger object cannot belong to an archive and is not read.
  int BYTES_MAX = 512 << 20;

  /// Stores an object, replacing any with the same name.
  void put(String name, byte[] bytes) throws IOException;

  /// Stores the first `length` bytes of a buffer, which the caller may reuse afterwards.
  default void put(String name, byte[] buffer, int length) throws IOException {
    put(name, Arrays.copyOf(buffer, length));
  }

  /// Stores an object unless one with the same name exists.
  ///
  /// @return whether it was stored; exactly one of several concurrent callers gets true
  boolean putIfAbsent(String name, byte[] bytes) throws IOException;

  /// Returns an object, or null if it does not exist.
  byte @Nullable [] get(String name) throws IOException;

  /// Returns a range of an object, or null if the object does not exist. The result is shorter if
  /// the object ends early.
  ///
  /// @param length at least 1
  default byte @Nullable [] get(String name, int offset, int length) throws IOException {
    byte[] all = get(name);
    return all == null
        ? null
        : Arrays.copyOfRange(
            all, Math.min(offset, all.length), Math.min(offset + length, all.length));
  }

  /// Returns the sizes of the objects in a folder, by full name.
  SortedMap<String, Long> list(String folder) throws IOException;

  /// Deletes objects, ignoring those that do not exist.
  void delete(List<String> names) throws IOException;

  /// Returns the location for messages, without secrets.
  String location();

  @Override
  void close();
}
