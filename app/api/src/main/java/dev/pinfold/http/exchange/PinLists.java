package dev.pinfold.http.exchange;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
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
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a pin list in any [Form], JSON or text, one entry at a time.
/// Not thread-safe. It only splits JSON, so that other threads can parse each [Entry].
public final class PinLists implements AutoCloseable {

  private static final int FOUND_CHARS_MAX = 200;
  private static final int PROGRESS_BYTES = 16 << 20;

  /// Replacements for parser messages that refer to HTTP requests.
  private static final Map<String, String> MESSAGES =
      Map.of(
          ErrorCodes.MALFORMED_JSON, "The entry is not well-formed JSON.",
          ErrorCodes.UNEXPECTED_JSON_VALUE, "A value has the wrong type.",
          ErrorCodes.MISSING_JSON_MEMBER, "The entry has no CID.");

  /// The maximum size of one pin.
  public static final int PIN_BYTES_MAX = 1 << 20;

  /// The wrapper fields under which API responses list pins.
  public static final JsonDocuments.Wrapping ANSWERS =
      new JsonDocuments.Wrapping(
          Set.of("results", "rows", "files", "items", "uploads", "value", "Pins"),
          Set.of("Keys"),
          Set.of("data", "value"),
          "cid");

  private final PlainInput plain;
  private final JsonDocuments documents;
  private Runnable progress = () -> {};
  private final IgnoredInput ignored = new IgnoredInput();
  private final ListedJson json;
  private final TextLines text;
  private final boolean needsTable;
  private final Deque<Listed> ready = new ArrayDeque<>();

  /// A JSON document to return after the entries in `ready`.
  private @Nullable Document unread;

  private boolean hasJson;
  private boolean ended;

  /// Reads from `in`, which the caller closes.
  /// @param cluster parses IPFS Cluster pins and applies the overrides to all pins
  /// @param nameFrom the table column with the pin names; null to detect it from the header
  public PinLists(InputStream in, ClusterLine cluster, @Nullable String nameFrom) {
    this(in, cluster, nameFrom, _ -> {});
  }

  /// @param reserve reserves the memory of a decompressor
  public PinLists(
      InputStream in, ClusterLine cluster, @Nullable String nameFrom, LongConsumer reserve) {
    this.plain = new PlainInput(in, StandardCharsets.UTF_8, "pinfold import -", reserve);
    this.documents =
        documents(
            new FilterInputStream(plain) {
              private long bytes;

              @Override
              public int read(byte[] into, int offset, int length) throws IOException {
                if (bytes >= PROGRESS_BYTES) {
                  bytes = 0;
                  progress.run();
                }
                int count = super.read(into, offset, length);
                bytes += count;
                return count;
              }
            });
    documents.onWrapperField(name -> ignored.add("field " + name + " (outside the list)"));
    this.json = new ListedJson(cluster, ignored);
    this.text = new TextLines(documents, json, nameFrom);
    this.needsTable = nameFrom != null;
  }

  /// Splits a plain stream into pins.
  public static JsonDocuments documents(InputStream in) {
    return new JsonDocuments(in, PIN_BYTES_MAX, ANSWERS);
  }

  /// Sets an action that runs after every 16 MiB of text, even if the text has no entries.
  public void onProgress(Runnable action) {
    progress = action;
  }

  /// Returns the other columns of a table in which no name column was recognized.
  public List<String> unusedColumns() {
    return text.unusedColumns();
  }

  /// Describes the fields, columns and lines that had no effect on the entries parsed so far.
  public List<String> ignored() {
    return ignored.list();
  }

  /// Frees the memory of decompressors.
  @Override
  public void close() {
    try {
      plain.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Number of lines read, with the current one.
  public long lines() {
    return documents.lines();
  }

  /// Returns the line on which the latest entry starts. All earlier entries have been returned.
  public long entryLine() {
    return text.openLine() == 0 ? documents.documentLine() : text.openLine();
  }

  /// An entry that has been located but possibly not yet parsed.
  /// @param line the line on which it starts
  /// @param length its approximate size in bytes
  public record Entry(long line, int length, Supplier<Listed> reading) {
    private static Entry of(Listed read) {
      int length =
          switch (read) {
            case Listed.Wish wish ->
                wish.pin().spec().textLength()
                    + wish.pin().allocations().stream().mapToInt(String::length).sum();
            case Unusable unusable -> unusable.problem().details().toString().length();
            default -> 0;
          };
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
                  ErrorCodes.NO_COLUMNS,
                  "A name column was specified, but the input is not a table.")
              .with("found", wish.form().words()));
    }
    return next;
  }

  private @Nullable Entry find() {
    while (ready.isEmpty() && unread == null && !ended) {
      Operation.check();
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
      if (!e.problem().code().equals(ErrorCodes.JSON_DOCUMENT_TOO_LONG)) {
        throw e;
      }
      text.settleTable(ready);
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

  /// Returns the CID as written.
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

  /// Returns an invalid entry, with a message that refers to the file and not to a request.
  static Unusable unusable(long line, String cid, Problem problem) {
    String message = MESSAGES.getOrDefault(problem.code(), problem.message());
    if (problem.code().equals(ErrorCodes.INVALID_CID)) {
      message = "Invalid CID: " + message;
    }
    return new Unusable(
        line,
        cid.length() > FOUND_CHARS_MAX ? cid.substring(0, FOUND_CHARS_MAX) : cid,
        new Problem(problem.code(), problem.kind(), message, problem.details()));
  }
}
