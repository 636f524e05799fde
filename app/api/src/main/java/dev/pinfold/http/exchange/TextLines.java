package dev.pinfold.http.exchange;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.files.JsonDocuments;
import dev.pinfold.files.JsonDocuments.Document;
import dev.pinfold.files.TableRows;
import dev.pinfold.http.exchange.Listed.Wish;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Rfc3339;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Parses pins from text: command output, plain CIDs and tables. Lines before the first CID are
/// buffered until it is clear whether they are titles or a header. Not thread-safe.
final class TextLines {

  /// The maximum number of lines before the first CID.
  private static final int TITLES_MAX = 20;

  /// The maximum number of lines in a quoted cell.
  private static final int CELL_LINES_MAX = 50;

  /// More allocations are invalid, so they are not split further.
  private static final int PEERS_MAX = 1_000;

  /// The maximum number of column names in a message.
  private static final int COLUMNS_SHOWN = 50;

  /// The maximum number of rows that are buffered to find out whether a column has names.
  private static final int UNDECIDED_MAX = 1_000;

  /// `ipfs add` and `ipfs-cluster-ctl add`, possibly after a progress bar.
  private static final Pattern ADDED =
      Pattern.compile(
          "(?:[^\r]*+\r){0,1000}+(?:\u001b\\[2K)?added (\\S+)(?: (.*))?", Pattern.DOTALL);

  /// The progress bar of `ipfs add`.
  private static final Pattern PROGRESS =
      Pattern.compile("(?:\u001b\\[2K|[\\d.]++ \\w?i?B / .*)", Pattern.DOTALL);

  /// A CID and a name. A separator after the space would make it a table row.
  private static final Pattern NAMED =
      Pattern.compile("(\\S+) ++(([^\\s,;|:]\\S*+).*)", Pattern.DOTALL);

  /// `ipfs pin ls`
  private static final Pattern DAEMON =
      Pattern.compile(
          "(\\S+) (recursive|direct|indirect(?: through \\S+)?)(?: (.*))?", Pattern.DOTALL);

  /// `ipfs pin remote ls`
  private static final Pattern REMOTE =
      Pattern.compile("(\\S+)\t(?:queued|pinning|pinned|failed)\t(.*)", Pattern.DOTALL);

  /// `ipfs-cluster-ctl pin ls`; versions before 1 end earlier. A name may contain anything, so only
  /// the last "Repl. Factor" is tried, which also keeps the time linear.
  private static final Pattern CLUSTER =
      Pattern.compile(
          "(\\S+) \\| (.*?) \\|(?: (PIN|META-PIN|CLUSTERDAG-PIN|SHARD-PIN)(-DIRECT)? \\|)?"
              + " Repl\\. Factor: (?!.*? Repl\\. Factor: )(-?\\d{1,9})(?:--(\\d{1,9}))?"
              + " \\| Allocations: \\[([^\\]]*+)]"
              + "(?: \\| (Direct|Recursive)(?:-(\\d{1,9}))?)?(?: \\| Metadata: ?(yes|no))?"
              + "(?: \\| Exp: (.*?))?(?: \\| Added: (.*))?",
          Pattern.DOTALL);

  /// Matches strings that look like a CID.
  private static final Pattern LIKE_CID = Pattern.compile("[A-Za-z0-9_-]{40,}|bafkq[a-z2-7]+");

  private static final Pattern SEPARATOR = Pattern.compile("[,;|\t]");
  private static final Pattern EMPTY_ROW = Pattern.compile("[,;|\\s]++");

  private static final Pattern HAS_CID = Pattern.compile("(?<![\\w-])[\\w-]{40,}(?![\\w-])");

  private static final Pattern NUMBER = Pattern.compile("[\\d.,:TZ +-]*");
  private static final Pattern OPEN_CELL = Pattern.compile("(?:^|[,;|\t])\"");

  /// Normalized header names of the CID column, most specific first.
  private static final List<String> CID_NAMES =
      List.of(
          "cid",
          "cids",
          "ipfscid",
          "rootcid",
          "ipfspinhash",
          "ipfshash",
          "contentidentifier",
          "hash");

  private static final List<String> NAME_NAMES =
      List.of("name", "pinname", "filename", "title", "label", "key", "description");

  private final JsonDocuments documents;
  private final ListedJson pins;
  private final @Nullable String nameFrom;

  /// Lines that were read ahead to find a closing quote and must be parsed again.
  private final Deque<Document> again = new ArrayDeque<>();

  /// Lines before the first CID.
  private final List<Row> above = new ArrayList<>();

  private @Nullable Table table;

  /// The first rows of a two-column table without a header, while the second column has only
  /// numbers and dates. It holds names if any other value follows.
  private final List<Row> undecided = new ArrayList<>();

  private List<String> unusedColumns = List.of();

  /// The format of the latest line that needs no header.
  private @Nullable Form lineForm;

  TextLines(JsonDocuments documents, ListedJson pins, @Nullable String nameFrom) {
    this.documents = documents;
    this.pins = pins;
    this.nameFrom = nameFrom;
  }

  private record Row(long line, String text) {}

  /// The 0-based CID and name columns. The name column is -1 if absent.
  ///
  /// @param header the headings; empty if there are none
  /// @param onlyCid whether a heading identifies the CID column. If not, every CID is pinned
  private record Table(char separator, int cid, int name, List<String> header, boolean onlyCid) {
    Table withName(int column) {
      return new Table(separator, cid, column, header, onlyCid);
    }

    /// Returns the heading of a column, or else its number.
    String label(int column) {
      return column < header.size() && !header.get(column).isEmpty()
          ? shortened(header.get(column))
          : Integer.toString(column + 1);
    }
  }

  @Nullable Document next() {
    return again.isEmpty() ? documents.next() : again.remove();
  }

  /// Returns the first buffered line that is not classified yet, or 0.
  long openLine() {
    if (!undecided.isEmpty()) {
      return undecided.getFirst().line();
    }
    if (!above.isEmpty()) {
      return above.getFirst().line();
    }
    return again.isEmpty() ? 0 : again.getFirst().line();
  }

  /// Returns the other columns of a table in which no name column was recognized.
  List<String> unusedColumns() {
    return unusedColumns;
  }

  /// Parses the buffered rows of a table without their second column.
  void settleTable(Deque<Listed> to) {
    Table known = table;
    if (known != null && !undecided.isEmpty()) {
      unusedColumns = List.of(Integer.toString(known.name() + 1));
      decide(known.withName(-1), to);
    }
  }

  /// Resolves the buffered lines, because no more text follows them.
  void settle(Deque<Listed> to) {
    settleTable(to);
    above.forEach(row -> to.add(noCid(row)));
    above.clear();
  }

  /// @param amongJson whether the file contains JSON, in which case this line cannot be a title
  void take(Document document, boolean amongJson, Deque<Listed> to) {
    Row row;
    try {
      row = row(document);
    } catch (CharacterCodingException e) {
      Problem problem =
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.NOT_UTF8,
              "The line is not valid UTF-8. Save the file as UTF-8 (in a spreadsheet, as"
                  + " \"CSV UTF-8\").");
      if (!amongJson && mayBeHeader(document)) {
        throw new ProblemException(problem.with("line", document.line()), e);
      }
      settle(to);
      to.add(PinLists.unusable(document.line(), "", problem));
      return;
    }
    Table known = table;
    if (known != null) {
      if (new TableRows.Row(row.line(), row.text(), known.separator()).isBlank()) {
        return;
      }
      if (undecided.isEmpty()) {
        cells(row, known, to);
      } else {
        defer(row, known, to);
      }
      return;
    }
    if (!amongJson && EMPTY_ROW.matcher(row.text()).matches()) {
      return;
    }
    if (!amongJson && isOpen(row.text()) && mayBeHeader(document)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.UNKNOWN_LINE_FORMAT,
                  "The header has a quotation mark that is not closed.")
              .with("line", row.line()));
    }
    Listed pin = line(row);
    if (pin == null && PROGRESS.matcher(row.text().strip()).matches()) {
      return;
    }
    if (pin != null) {
      lineForm = pin instanceof Wish wish ? wish.form() : lineForm;
      belowTitles(to);
      to.add(pin);
      return;
    }
    if (amongJson) {
      to.add(unusable(row, Problem.of(Problem.Kind.INVALID, ErrorCodes.MALFORMED_JSON, "")));
      return;
    }
    above.add(row);
    Table found = table(row);
    if (found != null) {
      begin(found, row, to);
    } else if (above.size() > TITLES_MAX
        || row.text().length() > PinLists.PIN_BYTES_MAX / TITLES_MAX) {
      settle(to);
    }
  }

  /// Without its header, a table would be imported without names, or with the wrong CIDs.
  private boolean mayBeHeader(Document line) {
    String text = new String(line.bytes(), StandardCharsets.ISO_8859_1);
    return table == null
        && lineForm == null
        && SEPARATOR.matcher(text).find()
        && !HAS_CID.matcher(text).find();
  }

  /// Starts a table at its header or first row, which is the last buffered line.
  private void begin(Table found, Row row, Deque<Listed> to) {
    table = found;
    above.removeLast();
    for (Row title : above) {
      boolean isUsedHeader =
          found.name() >= 0 && split(title.text(), found.separator()).equals(found.header());
      if (isMeantAsPin(title)) {
        cells(title, found, to);
      } else if (!isUsedHeader && !TableRows.SEPARATOR_LINE.matcher(title.text()).matches()) {
        pins.ignored().add("line " + title.line() + " (no CID)");
      }
    }
    above.clear();
    List<String> cells = split(row.text(), found.separator());
    // A row that has a CID is not a header.
    boolean isHeader = cidColumn(cells) < 0;
    if (found.name() < 0 && cells.size() == 2 && !isHeader && !isCid(cells.get(1 - found.cid()))) {
      Table named = found.withName(1 - found.cid());
      table = named;
      defer(row, named, to);
      return;
    }
    if (found.name() < 0) {
      unusedColumns =
          IntStream.range(0, cells.size())
              .filter(i -> i != found.cid() && !cells.get(i).isEmpty() && !isCid(cells.get(i)))
              .mapToObj(found::label)
              .limit(COLUMNS_SHOWN)
              .toList();
    }
    if (!isHeader) {
      cells(row, found, to);
    }
  }

  /// Buffers a row until it is clear whether the table's name column has names.
  private void defer(Row row, Table named, Deque<Listed> to) {
    undecided.add(row);
    List<String> cells = split(row.text(), named.separator());
    String name = named.name() < cells.size() ? cells.get(named.name()) : "";
    if (isCid(name)) {
      decide(named.withName(-1), to);
    } else if (!NUMBER.matcher(name).matches()) {
      decide(named, to);
    } else if (undecided.size() == UNDECIDED_MAX
        || row.text().length() > PinLists.PIN_BYTES_MAX / UNDECIDED_MAX) {
      settle(to);
    }
  }

  private void decide(Table decided, Deque<Listed> to) {
    table = decided;
    undecided.forEach(row -> cells(row, decided, to));
    undecided.clear();
  }

  // ---- lines

  /// Returns a logical row, including the continuation lines of a quoted cell.
  private Row row(Document document) throws CharacterCodingException {
    String text = text(document);
    if (!isOpen(text)) {
      return new Row(document.line(), text);
    }
    List<Document> further = new ArrayList<>();
    StringBuilder whole = new StringBuilder(text);
    boolean hasCid = HAS_CID.matcher(text).find();
    while (further.size() < CELL_LINES_MAX && whole.length() < PinLists.PIN_BYTES_MAX) {
      Document next = again.isEmpty() ? documents.nextLine() : again.remove();
      if (next == null) {
        break;
      }
      further.add(next);
      String more = text(next);
      if (HAS_CID.matcher(more).find()) {
        if (hasCid) {
          // A second CID starts the next row.
          break;
        }
        hasCid = true;
      }
      whole.append('\n').append(more);
      if (TableRows.hasOddQuotes(more)) {
        return new Row(document.line(), whole.toString());
      }
    }
    // An unclosed quote affects only its own line.
    further.reversed().stream().filter(line -> line.bytes().length > 0).forEach(again::addFirst);
    return new Row(document.line(), text);
  }

  private static String text(Document document) throws CharacterCodingException {
    String text =
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(document.bytes())).toString();
    return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
  }

  private static boolean isOpen(String text) {
    return TableRows.hasOddQuotes(text) && OPEN_CELL.matcher(text).find();
  }

  /// Parses a line in a format that needs no header. Returns null if it matches no such format.
  private @Nullable Listed line(Row row) {
    String text = row.text().strip();
    if (isLikeCid(text)) {
      return tried(row, text, () -> pins.plain(row.line(), Form.CIDS, text, ""));
    }
    Matcher added = ADDED.matcher(text);
    if (added.matches() && isLikeCid(added.group(1))) {
      String name = added.group(2) == null ? "" : added.group(2);
      return tried(
          row, added.group(1), () -> pins.plain(row.line(), Form.ADDED, added.group(1), name));
    }
    Matcher daemon = DAEMON.matcher(text);
    // In a list of CIDs and names, "direct mail" is a name.
    if (daemon.matches() && !(lineForm == Form.NAMED_CIDS && daemon.group(3) != null)) {
      String name = daemon.group(3) == null ? "" : daemon.group(3);
      return tried(
          row,
          daemon.group(1),
          () -> pins.ofDaemon(row.line(), daemon.group(1), daemon.group(2), name));
    }
    // The name may be empty, and then the line ends with a tab.
    Matcher remote = REMOTE.matcher(row.text());
    if (remote.matches()) {
      return tried(
          row,
          remote.group(1),
          () -> pins.plain(row.line(), Form.REMOTE, remote.group(1), remote.group(2)));
    }
    Matcher cluster = CLUSTER.matcher(text);
    if (cluster.matches()) {
      return tried(row, cluster.group(1), () -> cluster(row.line(), cluster));
    }
    Matcher named = NAMED.matcher(text);
    if (lineForm != Form.IPFS
        && named.matches()
        && isCid(named.group(1))
        && !isCid(named.group(3))) {
      return tried(
          row,
          named.group(1),
          () -> pins.plain(row.line(), Form.NAMED_CIDS, named.group(1), named.group(2)));
    }
    return null;
  }

  private Wish cluster(long line, Matcher pin) {
    PinSpec.Builder spec = new PinSpec.Builder().name(pin.group(2));
    if (pin.group(3) != null) {
      spec.type(PinType.of(pin.group(3).toLowerCase(Locale.ROOT)).orElseThrow());
    }
    if (pin.group(4) != null || "Direct".equals(pin.group(8))) {
      spec.mode(PinMode.DIRECT);
    } else if (pin.group(9) != null) {
      spec.maxDepth(Integer.parseInt(pin.group(9)));
    }
    spec.expireAt(time(pin.group(11)));
    int min = Integer.parseInt(pin.group(5));
    int max = pin.group(6) == null ? min : Integer.parseInt(pin.group(6));
    String peers = min < 0 ? "" : pin.group(7).strip();
    return new Wish(
        line,
        Form.CLUSTER_TEXT,
        pins.cluster()
            .pin(
                ListedJson.parse(pin.group(1)),
                spec,
                time(pin.group(12)),
                min,
                max,
                peers.isEmpty() ? List.of() : List.of(peers.split("[ ,]+", PEERS_MAX + 1))),
        "yes".equals(pin.group(10)));
  }

  /// Parses a time as IPFS Cluster prints it. Returns null for an absent time.
  private static @Nullable Instant time(@Nullable String text) {
    return text == null || text.equals("∞") || text.equals("unknown")
        ? null
        : Rfc3339.parse(text.strip().replace(' ', 'T') + "Z");
  }

  private interface Reading {
    Listed read();
  }

  private static Listed tried(Row row, String cid, Reading reading) {
    try {
      return reading.read();
    } catch (ProblemException e) {
      return PinLists.unusable(row.line(), cid, e.problem());
    }
  }

  private static Listed noCid(Row row) {
    return unusable(
        row,
        Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.UNKNOWN_LINE_FORMAT,
            "The line is not a CID, a CID and a name, a table row, or the output of a known command."));
  }

  private static Listed unusable(Row row, Problem problem) {
    return PinLists.unusable(row.line(), "", problem.with("found", shortened(row.text())));
  }

  static String shortened(String text) {
    return text.length() > 80
        ? text.substring(0, Character.isLowSurrogate(text.charAt(80)) ? 79 : 80)
        : text;
  }

  /// Drops a heading and comments before the first CID, and rejects any other lines there.
  private void belowTitles(Deque<Listed> to) {
    above.removeIf(row ->
        row.text().startsWith("#")
            || isNamed(row.text(), CID_NAMES)
            || plain(row.text()).equals("cidname"));
    settle(to);
  }

  // ---- tables

  private static boolean isMeantAsPin(Row row) {
    for (char separator : TableRows.SEPARATORS) {
      for (String cell : split(row.text(), separator)) {
        if (isLikeCid(cell)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Adds the pins of a row, and reports its other cells as ignored.
  private void cells(Row row, Table table, Deque<Listed> to) {
    List<String> cells = split(row.text(), table.separator());

    String name = table.name() >= 0 && table.name() < cells.size() ? cells.get(table.name()) : "";
    Set<String> cids = new LinkedHashSet<>();
    for (int i = 0; i < cells.size(); i++) {
      String cell = cells.get(i);
      if (cell.isEmpty() || (i == table.name() && i != table.cid())) {
        continue;
      }
      if (i == table.cid() || (!table.onlyCid() && isCid(cell))) {
        cids.add(cell);
      } else {
        pins.ignored().add((isCid(cell) ? "CIDs in column " : "column ") + table.label(i));
      }
    }
    for (String cid : cids.isEmpty() ? Set.of("") : cids) {
      to.add(tried(row, cid, () -> pins.plain(row.line(), Form.TABLE, cid, name)));
    }
  }

  /// Detects a table from its header or first row. Returns null if this line is neither.
  private @Nullable Table table(Row row) {
    if (TableRows.SEPARATOR_LINE.matcher(row.text()).matches()) {
      return null;
    }
    for (char separator : TableRows.SEPARATORS) {
      List<String> cells = split(row.text(), separator);
      if (cells.size() > 1) {
        int header = column(cells, CID_NAMES);
        if (header >= 0) {
          return new Table(separator, header, nameColumn(cells, header), cells, true);
        }
        int cid = cidColumn(cells);
        if (cid >= 0) {
          List<String> headings = headerAbove(separator, cid);
          return new Table(separator, cid, nameColumn(headings, cells, cid), headings, false);
        }
      }
    }
    return null;
  }

  private static int cidColumn(List<String> cells) {
    for (int i = 0; i < cells.size(); i++) {
      if (isCid(cells.get(i))) {
        return i;
      }
    }
    return -1;
  }

  /// A URL that continues with a separator is a row, even after its query.
  private static boolean isLikeCid(String text) {
    return LIKE_CID.matcher(text).matches()
        || (text.indexOf('/') >= 0
            && text.indexOf(' ') < 0
            && !SEPARATOR.matcher(text).find()
            && LIKE_CID.matcher(IpfsLink.plain(text).split("/", 2)[0]).matches());
  }

  /// Parses the cell to be sure, because file digests look like CIDs.
  private static boolean isCid(String cell) {
    if (!isLikeCid(cell)) {
      return false;
    }
    try {
      ListedJson.parse(cell);
      return true;
    } catch (ProblemException _) {
      return false;
    }
  }

  /// Returns the cells of the previous line if it has enough to be a header, otherwise an empty
  /// list.
  private List<String> headerAbove(char separator, int cid) {
    if (above.size() < 2) {
      return List.of();
    }
    List<String> cells = split(above.get(above.size() - 2).text(), separator);
    return cells.size() > cid ? cells : List.of();
  }

  private int nameColumn(List<String> header, int cid) {
    String wanted = nameFrom;
    if (wanted == null) {
      int column = column(header, NAME_NAMES);
      return column == cid ? -1 : column;
    }
    for (int i = 0; i < header.size(); i++) {
      if (header.get(i).equalsIgnoreCase(wanted.strip())) {
        return i;
      }
    }
    if (wanted.matches("[1-9]\\d{0,3}") && Integer.parseInt(wanted) <= header.size()) {
      return Integer.parseInt(wanted) - 1;
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID, ErrorCodes.UNKNOWN_COLUMN, "Column not found in the table.")
            .with("column", wanted)
            .with(
                "columns",
                header.stream().limit(COLUMNS_SHOWN).map(TextLines::shortened).toList()));
  }

  private int nameColumn(List<String> header, List<String> first, int cid) {
    if (nameFrom != null) {
      return nameColumn(header.isEmpty() ? first : header, cid);
    }
    return column(header, NAME_NAMES);
  }

  private static boolean isNamed(String cell, List<String> names) {
    return names.contains(plain(cell));
  }

  private static String plain(String cell) {
    return cell.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
  }

  /// Returns the column with the earliest of these names that occurs, or -1.
  private static int column(List<String> header, List<String> names) {
    List<String> plain = header.stream().map(TextLines::plain).toList();
    return names.stream().mapToInt(plain::indexOf).filter(at -> at >= 0).findFirst().orElse(-1);
  }

  /// The cells of a row, without quotes and the space around them.
  private static List<String> split(String row, char separator) {
    return TableRows.cells(row, separator).stream().map(cell -> cell.text().strip()).toList();
  }
}
