package dev.pinfold.http.admin.parts;

import dev.pinfold.model.Cid;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The content that this server refuses to pin. Thread-safe.
public interface Denylist {

  /// The rule that denies some content.
  /// @param list the name in the file's header, or else the file name
  /// @param reason the rule's hint `reason`; may be empty
  record Denial(String list, int line, String reason) {}

  /// The state of one file.
  /// @param loaded when the rules in use were read; null if the file was never readable
  /// @param error why the rules in use differ from the file; null if they do not
  record FileStatus(
      String path, String name, long rules, @Nullable Instant loaded, @Nullable String error) {}

  List<FileStatus> files();

  /// Returns the number of pin requests rejected so far.
  long rejected();

  /// Returns the rule that denies a CID, or null.
  @Nullable Denial find(Cid cid);

  /// Returns the rule that denies a CID or a content path, or null.
  /// @throws dev.pinfold.base.ProblemException if the path is invalid
  @Nullable Denial find(String path);
}
