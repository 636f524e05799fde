package dev.pinfold.files;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Splits a stream into JSON documents and lines of text.
///
/// The input may have one document per line, several on a line, or documents that span lines. Each
/// element of a top-level array of objects or strings is a document, and so is each element inside
/// a [Wrapping]. A line that does not start with a bracket is returned as text.
///
/// The splitter parses only enough to find the end of a document, so a result may still be invalid
/// JSON. A malformed document does not affect later ones: it ends at a line break inside a string,
/// or where an object starts at a position that allows none.
///
/// Not thread-safe.
public final class JsonDocuments {

  /// The names of wrapper fields, which contain documents but are not documents themselves.
  ///
  /// @param arrays names of arrays whose elements are documents
  /// @param maps names of objects whose members are documents
  /// @param objects names of objects that have such an array
  /// @param unless a name that makes an object a document after all, in small letters
  public record Wrapping(Set<String> arrays, Set<String> maps, Set<String> objects, String unless) {

    /// Every object is a document.
    public static final Wrapping NONE = new Wrapping(Set.of(), Set.of(), Set.of(), "");
  }

  private static final int NAME_BYTES_MAX = 40;
  private static final int WRAPPER_FIELDS_MAX = 100;
  private static final int BUFFER_BYTES = 64 << 10;

  /// Depth up to which open brackets are known; the parser refuses deeper documents.
  private static final int DEPTH_KNOWN = 64;

  private final InputStream in;
  private final int documentBytesMax;
  private final Wrapping wrapping;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int at;
  private int end;

  /// Line of the byte at `at`, and whether that byte is its first.
  private long line = 1;

  private boolean atLineStart = true;

  /// Tabs that the line began with: empty cells of a table.
  private int tabs;

  /// Line where the newest document began.
  private long begin = 1;

  /// The current document so far: these bytes, and those from `start` to `at`.
  private ByteArrayOutputStream held = new ByteArrayOutputStream();

  private int start;
  private boolean tooLong;

  /// Whether what is read belongs to no document.
  private boolean dropping;

  private final boolean[] isArray = new boolean[DEPTH_KNOWN];

  /// The newest string in an object that may have a list; longer ones are cut.
  private final byte[] name = new byte[NAME_BYTES_MAX];

  private int nameLength;

  /// The field names of the current object, as long as it may be a wrapper.
  private final List<String> fields = new ArrayList<>();

  private Consumer<String> wrapperFields = _ -> {};

  /// What is open around the next document, the innermost first.
  private final Deque<Around> around = new ArrayDeque<>();

  /// Whether the element before was broken, so that its rest may follow.
  private boolean restMayFollow;

  /// Reads `in`; the caller closes it.
  ///
  /// @param documentBytesMax the most bytes of a document
  public JsonDocuments(InputStream in, int documentBytesMax, Wrapping wrapping) {
    this.in = new LineEnds(in);
    this.documentBytesMax = documentBytesMax;
    this.wrapping = wrapping;
  }

  /// Sets the listener for the names of a wrapper's other fields, which are skipped.
  public void onWrapperField(Consumer<String> listener) {
    wrapperFields = listener;
  }

  private enum Around {
    /// An array: its elements are documents.
    LIST,
    /// An object: its members are documents.
    MAP,
    /// An object that has a list.
    OBJECT
  }

  private enum Scan {
    WHOLE,
    BROKEN,
    CUT,
    /// A list begins inside.
    LIST
  }

  /// A document, or a line of text.
  ///
  /// @param line where it begins, counted from 1
  /// @param isText whether it is a line that begins with no bracket
  /// @param name of the member that it is; null if it is none
  public record Document(long line, byte[] bytes, boolean isText, @Nullable String name) {}

  /// Number of lines read, with the current one.
  public long lines() {
    return atLineStart ? line - 1 : line;
  }

  /// The line where the newest document begins, whether it was returned, failed, or is being read:
  /// all that begin on earlier lines have been returned.
  public long documentLine() {
    return begin;
  }

  /// Returns the next document, or null at the end of the stream.
  ///
  /// @throws ProblemException `json_document_too_long` if the document is too long, in which case
  /// the next call
  ///     continues after it; `json_document_cut_off` if the stream ends inside it;
  /// `input_unreadable` if the
  ///     stream cannot be read. Each includes the line number.
  public @Nullable Document next() {
    while (skipSpace()) {
      begin();
      Document next =
          switch (around.peek()) {
            case null -> outside();
            case LIST -> element();
            case MAP -> member();
            case OBJECT -> {
              restOfObject();
              yield null;
            }
          };
      if (next != null) {
        return next;
      }
    }
    if (!around.isEmpty()) {
      around.clear();
      begin = lines();
      throw cutOff();
    }
    return null;
  }

  /// The rest of the line behind a line of text, or the line after it; null at the end.
  public @Nullable Document nextLine() {
    if (at == end && !fill()) {
      return null;
    }
    step(buffer[at]);
    if (at == end && !fill()) {
      return null;
    }
    begin();
    restOfLine();
    return document(Scan.WHOLE, true, null);
  }

  private void begin() {
    begin = line;
    held.reset();
    tooLong = false;
    start = at;
  }

  private @Nullable Document outside() {
    return switch (buffer[at]) {
      case '{' -> {
        step((byte) '{');
        isArray[0] = false;
        yield found(container(1, (byte) '{', !wrapping.arrays().isEmpty()));
      }
      case '[' -> {
        step((byte) '[');
        if (!skipSpace()) {
          throw cutOff();
        }
        byte first = buffer[at];
        if (first == '{' || first == '"' || first == ']') {
          around.push(Around.LIST);
          yield null;
        }
        isArray[0] = true;
        yield document(container(1, (byte) '[', false), false, null);
      }
      default -> {
        if (tabs > 0) {
          held.writeBytes("\t".repeat(tabs).getBytes(StandardCharsets.US_ASCII));
        }
        restOfLine();
        yield document(Scan.WHOLE, true, null);
      }
    };
  }

  private @Nullable Document found(Scan scan) {
    return scan == Scan.LIST ? null : document(scan, false, null);
  }

  private Document document(Scan scan, boolean isText, @Nullable String member) {
    byte[] bytes = kept();
    if (tooLong) {
      throw problem(
          ErrorCodes.JSON_DOCUMENT_TOO_LONG,
          "The document exceeds the size limit.",
          begin,
          "allowed",
          documentBytesMax);
    }
    if (scan == Scan.CUT) {
      throw cutOff();
    }
    restMayFollow = scan == Scan.BROKEN;
    return new Document(begin, bytes, isText, member);
  }

  private ProblemException cutOff() {
    around.clear();
    return problem(
        ErrorCodes.JSON_DOCUMENT_CUT_OFF,
        "The input ends in the middle of a JSON document.",
        begin,
        "ended_on_line",
        lines());
  }

  // ---- lists

  private @Nullable Document element() {
    switch (buffer[at]) {
      case ',' -> step((byte) ',');
      case ']' -> {
        step((byte) ']');
        around.pop();
      }
      case '{' -> {
        return document(container(0, (byte) 0, false), false, null);
      }
      case '"' -> {
        if (!restMayFollow) {
          return document(string(), false, null);
        }
        strayed();
      }
      default -> {
        boolean known = restMayFollow;
        dropping = known;
        strayed();
        dropping = false;
        // Report each error only once.
        return known ? null : document(Scan.BROKEN, false, null);
      }
    }
    return null;
  }

  /// Goes on to where the next element may begin, or the list ends.
  private void strayed() {
    int open = 0;
    while (at < end || fill()) {
      byte b = buffer[at];
      if (b == '{' || (b == ']' && open == 0)) {
        return;
      }
      open += b == '[' ? 1 : b == ']' ? -1 : 0;
      step(b);
    }
  }

  private @Nullable Document member() {
    switch (buffer[at]) {
      case ',' -> step((byte) ',');
      case '}' -> {
        step((byte) '}');
        around.pop();
      }
      case '"' -> {
        Scan scan = string();
        String member = new String(kept(), StandardCharsets.UTF_8);
        boolean isNamed = scan == Scan.WHOLE && !tooLong && skipSpace() && buffer[at] == ':';
        if (isNamed) {
          step((byte) ':');
        }
        if (!isNamed || !skipSpace() || buffer[at] != '{') {
          return lost();
        }
        long line = begin;
        begin();
        begin = line;
        return document(
            container(0, (byte) 0, false), false, member.substring(1, member.length() - 1));
      }
      default -> {
        return lost();
      }
    }
    return null;
  }

  /// What has no place in a map: nothing tells where the next member begins.
  private Document lost() {
    around.clear();
    restOfLine();
    return document(Scan.BROKEN, false, null);
  }

  private void restOfObject() {
    isArray[0] = false;
    dropping = true;
    Scan scan = container(1, (byte) ',', true);
    dropping = false;
    if (scan != Scan.LIST) {
      fields.forEach(wrapperFields);
    }
    if (scan == Scan.WHOLE) {
      around.pop();
    } else if (scan != Scan.LIST) {
      around.clear();
    }
    if (scan == Scan.CUT) {
      throw cutOff();
    }
  }

  private String name() {
    return new String(name, 0, nameLength, StandardCharsets.UTF_8);
  }

  /// Enters the value that begins here if its name says that it is a list.
  private boolean entersList(int depth, byte bracket) {
    if (around.size() > DEPTH_KNOWN
        || !(bracket == '[' ? wrapping.arrays() : wrapping.maps()).contains(name())) {
      return false;
    }
    step(bracket);
    fields.remove(name());
    if (depth == 2) {
      fields.removeAll(wrapping.objects());
    }
    fields.forEach(wrapperFields);
    if (around.peek() != Around.OBJECT) {
      around.push(Around.OBJECT);
    }
    if (depth == 2) {
      around.push(Around.OBJECT);
    }
    around.push(bracket == '[' ? Around.LIST : Around.MAP);
    return true;
  }

  // ---- bytes

  /// @return whether there is anything else
  private boolean skipSpace() {
    while (at < end || fill()) {
      byte b = buffer[at];
      if (b != ' ' && b != '\n' && b != '\r' && b != '\t') {
        return true;
      }
      tabs = b == '\t' && (atLineStart || tabs > 0) ? Math.min(tabs, documentBytesMax) + 1 : 0;
      step(b);
    }
    return false;
  }

  private void step(byte b) {
    at++;
    atLineStart = b == '\n';
    if (atLineStart) {
      line++;
      tabs = 0;
    }
  }

  private void restOfLine() {
    tabs = 0;
    while ((at < end || fill()) && buffer[at] != '\n') {
      step(buffer[at]);
    }
  }

  private Scan string() {
    boolean escaped = false;
    step((byte) '"');
    while (at < end || fill()) {
      byte b = buffer[at];
      if (b == '\n') {
        return Scan.BROKEN;
      }
      step(b);
      if (b == '"' && !escaped) {
        return Scan.WHOLE;
      }
      escaped = b == '\\' && !escaped;
    }
    return Scan.CUT;
  }

  /// Reads on to the end of an object or array.
  ///
  /// @param depth how many brackets are open
  /// @param mayList whether a list in it is to be entered
  private Scan container(int depth, byte before, boolean mayList) {
    boolean inString = false;
    boolean escaped = false;
    // How deep a list may be; 0 if there can be none.
    int listDepth = mayList ? 1 : 0;
    fields.clear();
    while (at < end || fill()) {
      if (inString && !escaped && skipPlain(depth <= listDepth)) {
        continue;
      }
      byte b = buffer[at];
      if (inString) {
        if (b == '\n') {
          return Scan.BROKEN;
        }
        if (escaped) {
          escaped = false;
        } else if (b == '\\') {
          escaped = true;
        } else if (b == '"') {
          inString = false;
        }
        if (inString && depth <= listDepth && nameLength < NAME_BYTES_MAX) {
          name[nameLength++] = b;
        }
        step(b);
        continue;
      }
      switch (b) {
        case '"' -> {
          inString = true;
          nameLength = 0;
        }
        case ':' -> {
          if (depth <= listDepth && fields.size() < WRAPPER_FIELDS_MAX) {
            fields.add(name());
          }
          if (depth == 1
              && listDepth > 0
              && !dropping
              && nameLength == wrapping.unless().length()
              && name().equalsIgnoreCase(wrapping.unless())) {
            listDepth = 0;
          }
        }
        case '{', '[' -> {
          if (b == '{' && depth > 0 && !mayBegin(depth, before)) {
            return Scan.BROKEN;
          }
          if (depth > 0 && depth <= listDepth && before == ':') {
            if (entersList(depth, b)) {
              return Scan.LIST;
            }
            listDepth = depth == 1 && b == '{' && wrapping.objects().contains(name()) ? 2 : 1;
          }
          if (depth < DEPTH_KNOWN) {
            isArray[depth] = b == '[';
          }
          depth = Math.min(depth + 1, Integer.MAX_VALUE - 1);
        }
        case '}', ']' -> depth--;
        default -> {}
      }
      step(b);
      if (depth == 0) {
        return Scan.WHOLE;
      }
      if (b != ' ' && b != '\n' && b != '\r' && b != '\t') {
        before = b;
      }
    }
    return Scan.CUT;
  }

  /// Steps over what means nothing to the splitting in a string, as far as it is in the buffer.
  ///
  /// @param isName whether the string may be the name of a list
  /// @return whether the buffer has ended
  private boolean skipPlain(boolean isName) {
    int to = at;
    while (to < end && buffer[to] != '"' && buffer[to] != '\\' && buffer[to] != '\n') {
      to++;
    }
    for (int i = at; isName && i < to && nameLength < NAME_BYTES_MAX; i++) {
      name[nameLength++] = buffer[i];
    }
    at = to;
    return at == end;
  }

  /// Returns whether an object may follow the byte `before` in the open container.
  private boolean mayBegin(int depth, byte before) {
    if (depth > DEPTH_KNOWN) {
      return true;
    }
    return isArray[depth - 1] ? before == ',' || before == '[' : before == ':';
  }

  private boolean fill() {
    Operation.check();
    hold();
    int count;
    try {
      count = in.read(buffer, 0, buffer.length);
    } catch (IOException e) {
      throw new ProblemException(
          problem(
                  ErrorCodes.INPUT_UNREADABLE,
                  "The input cannot be read.",
                  line,
                  "reason",
                  e.toString())
              .problem(),
          e);
    }
    at = 0;
    start = 0;
    end = Math.max(0, count);
    return count > 0;
  }

  /// Keeps the buffered part of the document, up to the limit.
  private void hold() {
    int count = at - start;
    if (!dropping && held.size() + count > documentBytesMax) {
      tooLong = true;
      held.reset();
    }
    if (!tooLong && !dropping) {
      held.write(buffer, start, count);
    }
    start = at;
  }

  private byte[] kept() {
    if (held.size() == 0 && !tooLong && at - start <= documentBytesMax) {
      return Arrays.copyOfRange(buffer, start, at);
    }
    hold();
    byte[] bytes = held.toByteArray();
    if (bytes.length > BUFFER_BYTES) {
      // The buffer can be twice as large as the document, and would stay while that is stored.
      held = new ByteArrayOutputStream();
    }
    return bytes;
  }

  private static ProblemException problem(
      String code, String message, long line, String key, Object value) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, code, message).with("line", line).with(key, value));
  }
}
