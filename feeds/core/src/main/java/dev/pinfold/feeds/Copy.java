package dev.pinfold.feeds;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A sink writer: reads and writes one copy of a feed's rows, and the progress stored with them. It
/// is used by one thread. Unless it [#buffers], it may be called again after a failed write, to
/// find the row that caused the failure. It is closed after any other failure.
public interface Copy extends AutoCloseable {
  /// Returns the last saved progress, or null if none was saved or the sink has lost it.
  @Nullable String progress() throws IOException;

  /// Makes all written rows durable, then saves the progress.
  ///
  /// @param stamp the fencing token, as in a [Batch]
  void save(String progress, long stamp) throws IOException;

  /// Returns whether writes are lost if the writer is closed before [#save].
  default boolean buffers() {
    return false;
  }

  /// Writes a batch.
  ///
  /// @return the rejected items, by key
  /// @throws RefusedException if the whole batch is rejected because of an item or its size
  Map<String, Refusal> write(Batch batch) throws IOException;

  /// The reason why the sink rejected an item.
  ///
  /// @param forGood true if the sink blames the item, false if a retry may succeed
  record Refusal(String reason, boolean forGood) {}

  /// The sink rejected a whole batch because of its content. The caller retries each half.
  final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedException(String reason, @Nullable Throwable cause) {
      super(reason, cause);
    }
  }

  /// Returns the given rows that are missing from the sink or have different content there.
  List<Row> differing(List<Row> rows) throws IOException;

  /// Returns a page of keys, in the sink's own order.
  ///
  /// @param after null to begin
  Page<String> keys(@Nullable String after, int max) throws IOException;

  /// Verifies files and discards cached state. Called before a consistency check.
  default void distrust() throws IOException {}

  /// Called when the copy contains all rows and all changes up to a position.
  default void reached(String history, long position) throws IOException {}

  @Override
  default void close() throws IOException {}
}
