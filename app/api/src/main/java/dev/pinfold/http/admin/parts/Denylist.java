package dev.pinfold.http.admin.parts;

import dev.pinfold.model.Cid;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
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

  /// Returns whether a block is denied. A daemon knows only its hash, and a legacy double hash
  /// includes the codec, so the common codecs are all tried.
  default boolean deniesBlock(Cid block) {
    return LongStream.of(Cid.RAW, Cid.DAG_PB, Cid.DAG_CBOR, 0x0129)
        .anyMatch(codec -> find(Cid.v1(codec, block.multihash())) != null);
  }

  /// Returns the rule that denies a CID or a content path, or null.
  /// @throws dev.pinfold.base.ProblemException if the path is invalid
  @Nullable Denial find(String path);
}
