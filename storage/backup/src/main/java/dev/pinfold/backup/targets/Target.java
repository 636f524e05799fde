package dev.pinfold.backup.targets;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A store of objects, each small enough for memory. A name is `FOLDER/NAME`.
///
/// An object has its name only when it is complete, and is durable when the call that puts it
/// returns. A call that fails may have had its effect. Safe for use by many threads and processes.
public interface Target extends AutoCloseable {

  /// Size beyond which an object is none of an archive's, and is not read.
  int BYTES_MAX = 512 << 20;

  /// Stores an object; replaces one of that name.
  void put(String name, byte[] bytes) throws IOException;

  /// Stores an object, unless there is one of that name.
  ///
  /// @return whether it was stored: of several who try at once, one is told so
  boolean putIfAbsent(String name, byte[] bytes) throws IOException;

  /// An object; null if there is none of that name.
  byte @Nullable [] get(String name) throws IOException;

  /// The sizes of the objects in a folder, by their whole names.
  SortedMap<String, Long> list(String folder) throws IOException;

  /// Deletes those of some objects that are there.
  void delete(List<String> names) throws IOException;

  /// Where it is, for people; without secrets.
  String location();

  @Override
  void close();
}
