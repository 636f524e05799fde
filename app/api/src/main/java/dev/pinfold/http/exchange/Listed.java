package dev.pinfold.http.exchange;

import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.PinService.Imported;
import org.jspecify.annotations.Nullable;

/// One entry of a pin list.
public sealed interface Listed {

  /// Returns the 1-based line on which the entry starts.
  long line();

  /// A pin to import.
  /// @param lacksMetadata whether the source had metadata that the list omits
  record Wish(long line, Form form, Imported pin, boolean lacksMetadata) implements Listed {}

  /// A change made in another system. It is applied only if the local pin still matches `before`.
  /// @param before null if the pin was created
  /// @param after null if the pin was removed
  record Change(long line, Cid cid, @Nullable Imported before, @Nullable Imported after)
      implements Listed {}

  /// An entry that is skipped, with the reason.
  record LeftOut(long line, Reason reason) implements Listed {}

  /// An invalid entry.
  /// @param cid the CID as written; empty if missing
  record Unusable(long line, String cid, Problem problem) implements Listed {}

  /// The reason for skipping an entry.
  enum Reason {
    /// A block that is pinned only as a descendant of another.
    INDIRECT("indirect"),
    /// A pin that a service no longer has.
    UNPINNED("unpinned");

    private final String word;

    Reason(String word) {
      this.word = word;
    }

    /// Returns the name used in responses.
    public String word() {
      return word;
    }
  }
}
