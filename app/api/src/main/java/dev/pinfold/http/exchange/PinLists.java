package dev.pinfold.http.exchange;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.files.JsonDocuments;
import dev.pinfold.files.JsonDocuments.Document;
import dev.pinfold.files.PlainInput;
import dev.pinfold.http.exchange.Listed.Unusable;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonValue.JsonText;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads lists of pins in every [Form], JSON and text, entry by entry.
///
/// Used by one thread, which only splits JSON: any thread can read an [Entry].
public final class PinLists {

  private static final int FOUND_CHARS_MAX = 200;

  /// What is wrong with an entry, where the parser speaks of requests.
  private static final Map<String, String> MESSAGES =
      Map.of(
          "malformed_json", "This is not well-formed JSON.",
          "unexpected_json_value", "A value is of another type than expected.",
          "missing_json_member", "This has no CID.");

  /// The most bytes of a pin.
  public static final int PIN_BYTES_MAX = 1 << 20;

  /// Answers that list pins.
  public static final JsonDocuments.Wrapping ANSWERS =
      new JsonDocuments.Wrapping(
          Set.of("results", "rows", "files", "items", "uploads", "value", "Pins"),
          Set.of("Keys"),
          Set.of("data", "value"),
          "cid");

  private final JsonDocuments documents;
  private final ListedJson json;
  private final TextLines text;
  private final boolean needsTable;
  private final Deque<Listed> ready = new ArrayDeque<>();

  /// JSON that stands behind all that is ready.
  private @Nullable Document unread;

  private boolean hasJson;
  private boolean ended;

  /// Reads `in`; the caller closes it.
  ///
  /// @param cluster reads pins of IPFS Cluster, and says what holds for all pins
  /// @param nameFrom column of a table that has the names; null for the one that is called so
  public PinLists(InputStream in, ClusterLine cluster, @Nullable String nameFrom) {
    this.documents = documents(new PlainInput(in, "pinfold import -"));
    this.json = new ListedJson(cluster);
    this.text = new TextLines(documents, json, nameFrom);
    this.needsTable = nameFrom != null;
  }

  /// Splits a plain stream into pins.
  public static JsonDocuments documents(InputStream in) {
    return new JsonDocuments(in, PIN_BYTES_MAX, ANSWERS);
  }

  /// Number of lines read, with the current one.
  public long lines() {
    return documents.lines();
  }

  /// The line where the newest entry begins: all that begin on earlier lines have been returned.
  public long entryLine() {
    return text.openLine() == 0 ? documents.documentLine() : text.openLine();
  }

  /// An entry that has been found, and may not have been read.
  ///
  /// @param line where it begins
  /// @param length about the bytes that it takes
  public record Entry(long line, int length, Supplier<Listed> reading) {
    private static Entry of(Listed read) {
      int length = read instanceof Listed.Wish wish ? wish.pin().spec().textLength() : 0;
      return new Entry(read.line(), length, () -> read);
    }
  }

  /// The next entry, or null at the end.
  ///
  /// @throws ProblemException if the rest cannot be read
  public @Nullable Entry next() {
    Entry next = find();
    if (needsTable
        && next != null
        && next.reading().get() instanceof Listed.Wish wish
        && wish.form() != Form.TABLE) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  "no_columns",
                  "Only a table has columns to take names from.")
              .with("found", wish.form().words()));
    }
    return next;
  }

  private @Nullable Entry find() {
    while (ready.isEmpty() && unread == null && !ended) {
      advance();
    }
    if (!ready.isEmpty()) {
      return Entry.of(ready.remove());
    }
    Document document = unread;
    unread = null;
    return document == null
        ? null
        : new Entry(document.line(), document.bytes().length, () -> read(document));
  }

  private void advance() {
    Document document;
    try {
      document = text.next();
    } catch (ProblemException e) {
      if (!e.problem().code().equals(JsonDocuments.TOO_LONG)) {
        throw e;
      }
      ready.add(new Unusable(documents.documentLine(), "", e.problem()));
      return;
    }
    if (document == null) {
      ended = true;
      text.settle(ready);
    } else if (document.isText()) {
      text.take(document, hasJson, ready);
    } else {
      hasJson = true;
      text.settle(ready);
      unread = document;
    }
  }

  private Listed read(Document document) {
    String cid = "";
    try {
      JsonValue value = Json.parse(document.bytes());
      if (value instanceof JsonText only) {
        cid = only.text();
        return json.plain(document.line(), Form.CIDS, cid, "");
      }
      JsonObject pin = value.asObject();
      cid = document.name() == null ? cid(pin) : document.name();
      return json.read(document.line(), pin, document.name());
    } catch (ProblemException e) {
      return unusable(document.line(), cid, e.problem());
    }
  }

  /// The CID as it stands there.
  private static String cid(JsonObject pin) {
    for (String name : new String[] {"cid", "Cid", "ipfs_pin_hash"}) {
      if (pin.optional(name) instanceof JsonText text) {
        return text.text();
      }
    }
    for (String name : new String[] {"pin", "after", "before"}) {
      if (pin.optional(name) instanceof JsonObject inner) {
        return cid(inner);
      }
    }
    return "";
  }

  /// An entry with a problem, in words for people who have a file, not a request.
  static Unusable unusable(long line, String cid, Problem problem) {
    String message = MESSAGES.getOrDefault(problem.code(), problem.message());
    if (problem.code().equals("invalid_cid")) {
      message = "This is no CID: " + message;
    }
    return new Unusable(
        line,
        cid.length() > FOUND_CHARS_MAX ? cid.substring(0, FOUND_CHARS_MAX) : cid,
        new Problem(problem.code(), problem.kind(), message, problem.details()));
  }
}
