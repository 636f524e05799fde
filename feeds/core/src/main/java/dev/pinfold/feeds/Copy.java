package dev.pinfold.feeds;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows of a feed in a sink, with the progress beside them. Used by one thread, and closed
/// after any failure.
public interface Copy extends AutoCloseable {
  /// What was last saved; null if nothing was, or the sink has lost it.
  @Nullable String progress() throws IOException;

  /// Makes all that was written durable, and then the progress.
  ///
  /// @param stamp as a [Batch] has one
  void save(String progress, long stamp) throws IOException;

  /// Whether what was written is lost if it is closed before [#save].
  default boolean buffers() {
    return false;
  }

  /// Writes a batch.
  ///
  /// @return the items that were not taken, by key
  /// @throws RefusedException if some item is to blame, or their size
  Map<String, Refusal> write(Batch batch) throws IOException;

  /// Why an item was not taken.
  ///
  /// @param forGood false if it may be taken later
  record Refusal(String reason, boolean forGood) {}

  /// A batch that is refused as a whole for what is in it. Its halves are tried.
  final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedException(String reason, @Nullable Throwable cause) {
      super(reason, cause);
    }
  }

  /// Those of some rows that it lacks, or has with other content.
  List<Row> differing(List<Row> rows) throws IOException;

  /// Its keys, in an order of its own.
  ///
  /// @param after null to begin
  Page<String> keys(@Nullable String after, int max) throws IOException;

  /// Called before a check: verifies files, and forgets what it remembers of them.
  default void distrust() throws IOException {}

  /// Called when it has all rows, and all changes up to a position.
  default void reached(String history, long position) throws IOException {}

  @Override
  default void close() throws IOException {}
}
