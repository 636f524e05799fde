package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// A token for keyset pagination, which contains the sort position of a page's last row. The next
/// page starts after that position regardless of concurrent writes, so a row that exists throughout
/// appears on exactly one page.
///
/// ```
/// version:1 fingerprint:4 mode:1 index:4 position crc:4
/// ```
///
/// @param fingerprint of the query
/// @param mode the order of the pages
/// @param index the index that gives the order, or 0
/// @param position of the last row; empty before the first
record PageToken(int fingerprint, Mode mode, int index, byte[] position) {

  private static final int VERSION = 2;

  /// Orders of pages. Codes are in tokens: never reused.
  enum Mode {
    /// By document key.
    KEY(1),
    /// By index entry.
    ENTRY(2),
    /// By the query's sort, then by document key. Code 3 had another order of missing values.
    SORT(4);

    private final int code;

    Mode(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Mode of(int code) {
      for (Mode mode : values()) {
        if (mode.code == code) {
          return mode;
        }
      }
      throw invalid("it was issued by another version of Pinfold", null);
    }
  }

  @Override
  public String toString() {
    ByteBuffer body = ByteBuffer.allocate(10 + position.length + 4);
    body.put((byte) VERSION)
        .putInt(fingerprint)
        .put((byte) mode.code)
        .putInt(index)
        .put(position)
        .putInt(crc(body.array(), 10 + position.length));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(body.array());
  }

  private static int crc(byte[] body, int length) {
    CRC32 crc = new CRC32();
    crc.update(body, 0, length);
    return (int) crc.getValue();
  }

  /// Parses a token of a query.
  ///
  /// @throws ProblemException `invalid_page_token`
  static PageToken parse(String text, Query query) {
    byte[] body;
    try {
      body = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw invalid("it is malformed", e);
    }
    if (body.length < 14
        || body[0] != VERSION
        || ByteBuffer.wrap(body).getInt(body.length - 4) != crc(body, body.length - 4)) {
      throw invalid("it is malformed", null);
    }
    ByteBuffer in = ByteBuffer.wrap(body);
    if (in.getInt(1) != query.fingerprint()) {
      throw invalid("it belongs to a query with a different filter or sort", null);
    }
    return new PageToken(
        in.getInt(1),
        Mode.of(body[5]),
        in.getInt(6),
        Arrays.copyOfRange(body, 10, body.length - 4));
  }

  /// The position that rows lie behind; null for all.
  byte @Nullable [] behind() {
    return position.length == 0 ? null : position;
  }

  private static ProblemException invalid(String why, @Nullable Throwable cause) {
    Problem problem =
        Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.INVALID_PAGE_TOKEN,
            "invalid page token: " + why + "; restart from the first page");
    return cause == null ? new ProblemException(problem) : new ProblemException(problem, cause);
  }

  static ProblemException stale() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.STALE_PAGE_TOKEN,
            "the page token is stale: the index that ordered the pages was dropped; restart from the first"
                + " page"));
  }
}
