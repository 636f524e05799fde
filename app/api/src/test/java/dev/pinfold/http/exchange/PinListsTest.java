package dev.pinfold.http.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.exchange.ClusterLine.Overrides;
import dev.pinfold.http.exchange.Listed.LeftOut;
import dev.pinfold.http.exchange.Listed.Reason;
import dev.pinfold.http.exchange.Listed.Unusable;
import dev.pinfold.http.exchange.Listed.Wish;
import dev.pinfold.model.PinSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Lists of the same three pins, as programs and people write them.
class PinListsTest {

  private static final String HOLIDAY = "QmX5ANQtCVkPoY3EQcUdJVJgPdYuPYkcZAtyjsVA1hZWSZ";
  private static final String MUSIC = "bafybeiea6gezqts4u4bipujtil3nvig3ixf2hqjrytsg3satmdz2jrhwsa";
  private static final String NOTES = "bafkreifllkuxa5geksqggicx44ccedm2mz4px53tucsya36atoaxhmdtbe";
  private static final String PEER = "12D3KooWGHTKzeT4KaLGLrbKKyT8zKrBPXAUBRzCAN6ZMDMo4M6M";
  private static final Instant UNDATED = Instant.parse("2026-01-31T08:00:00Z");
  private static final List<String> NAMES = List.of("Urlaub in Köln", "music", "");

  private static List<Listed> read(byte[] file, String nameFrom) {
    PinLists lists =
        new PinLists(
            new ByteArrayInputStream(file),
            new ClusterLine(Overrides.NONE, () -> UNDATED),
            nameFrom);
    List<Listed> entries = new ArrayList<>();
    for (PinLists.Entry entry = lists.next(); entry != null; entry = lists.next()) {
      entries.add(entry.reading().get());
      assertEquals(entry.line(), entries.getLast().line());
    }
    assertEquals(entries.stream().map(Listed::line).sorted().toList(), lines(entries));
    return entries;
  }

  private static List<Listed> read(String text) {
    return read(text.getBytes(StandardCharsets.UTF_8), null);
  }

  private static byte[] sample(String name) throws IOException {
    try (InputStream in = PinListsTest.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }

  private static List<Long> lines(List<Listed> entries) {
    return entries.stream().map(Listed::line).toList();
  }

  private static List<Wish> wishes(List<Listed> entries) {
    return entries.stream().filter(Wish.class::isInstance).map(Wish.class::cast).toList();
  }

  private static List<String> names(List<Listed> entries) {
    return wishes(entries).stream().map(wish -> wish.pin().spec().name()).toList();
  }

  private static List<String> cids(List<Listed> entries) {
    return wishes(entries).stream().map(wish -> wish.pin().cid().toString()).toList();
  }

  private static List<Unusable> unusable(List<Listed> entries) {
    return entries.stream().filter(Unusable.class::isInstance).map(Unusable.class::cast).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "cluster-1.ndjson, CLUSTER, true, 0",
    "cluster-1-utf8-mark.ndjson, CLUSTER, true, 0",
    "cluster-1-utf16.ndjson, CLUSTER, true, 0",
    "cluster-1-ctl.json, CLUSTER, true, 0",
    "cluster-0.14-ctl.json, CLUSTER, true, 0",
    "cluster-0.11.ndjson, CLUSTER, true, 0",
    "cluster-0.7.json, CLUSTER, true, 0",
    "cluster-0.3.json, CLUSTER, true, 0",
    "cluster-ctl.txt, CLUSTER_TEXT, true, 0",
    "cluster-ctl-0.10.txt, CLUSTER_TEXT, true, 0",
    "ipfs-pin-ls.txt, IPFS, false, 1",
    "ipfs-pin-ls-quiet.txt, CIDS, false, 0",
    "ipfs-pin-ls-names.txt, IPFS, true, 1",
    "ipfs-pin-ls.json, IPFS, true, 1",
    "ipfs-pin-ls-stream.ndjson, IPFS, true, 1",
    "ipfs-pin-remote-ls.txt, REMOTE, true, 0",
    "ipfs-pin-remote-ls.ndjson, REMOTE, true, 0",
    "pinning-service.json, PINNING_SERVICE, true, 0",
    "pinata-pin-list.json, PINATA, true, 1",
    "pinata-files.json, PINATA, true, 0",
    "pinata.csv, TABLE, true, 0",
    "filebase.csv, TABLE, true, 0",
    "storacha.ndjson, STORACHA, false, 0",
    "web3-storage.json, STORACHA, true, 0",
    "cids.json, CIDS, false, 0",
    "cids-with-heading.txt, CIDS, false, 0",
    "table-semicolons.csv, TABLE, true, 0",
    "table-title-above.csv, TABLE, true, 0",
    "table-no-header.tsv, TABLE, true, 0",
    "table-utf16.txt, TABLE, true, 0"
  })
  void readsWhatPeopleHave(String file, Form form, boolean named, int leftOut) throws IOException {
    List<Listed> entries = read(sample(file), null);
    assertEquals(List.of(), unusable(entries));
    assertEquals(List.of(HOLIDAY, MUSIC, NOTES), cids(entries));
    assertEquals(named ? NAMES : List.of("", "", ""), names(entries));
    assertTrue(wishes(entries).stream().allMatch(wish -> wish.form() == form));
    assertEquals(leftOut, entries.stream().filter(LeftOut.class::isInstance).count());
  }

  @ParameterizedTest
  @ValueSource(strings = {",", ";", "\t"})
  void read_tableWithEmptyRows_skipsThem(String separator) {
    String table = "\"sep=,\"\nName,CID\n,\nmusic," + MUSIC + "\n\"\",\"\"\n," + NOTES + "\n,\n";
    List<Listed> entries = read(table.replace(",", separator));
    assertEquals(List.of(4L, 6L), lines(entries));
    assertEquals(2, wishes(entries).size());
  }

  @Test
  void takesOverWhatAListTellsOfAPin() throws IOException {
    List<Wish> text = wishes(read(sample("cluster-ctl.txt"), null));
    assertEquals(List.of(true, false, false), text.stream().map(Wish::lacksMetadata).toList());
    PinSpec music = text.get(1).pin().spec();
    assertEquals(1, music.replicationMin());
    assertEquals(2, music.replicationMax());
    assertEquals(Instant.parse("2131-01-01T00:00:00Z"), music.expireAt());
    assertEquals(List.of(PEER), text.get(1).pin().allocations());
    assertEquals(Instant.parse("2023-05-06T07:08:09Z"), text.get(1).pin().created());
    assertNull(text.get(0).pin().spec().expireAt());
    assertEquals(0, text.get(2).pin().spec().maxDepth());
    assertEquals(UNDATED, text.get(2).pin().created());

    PinSpec oldest = wishes(read(sample("cluster-0.3.json"), null)).get(1).pin().spec();
    assertEquals(1, oldest.replicationMin());
    assertEquals(1, oldest.replicationMax());

    for (String file : List.of("pinning-service.json", "pinata-pin-list.json")) {
      PinSpec holiday = wishes(read(sample(file), null)).getFirst().pin().spec();
      assertEquals(Map.of("year", "2023"), holiday.metadata());
      // The server's own factors.
      assertEquals(0, holiday.replicationMin());
    }
    assertEquals(
        List.of(Reason.UNPINNED),
        read(sample("pinata-pin-list.json"), null).stream()
            .filter(LeftOut.class::isInstance)
            .map(entry -> ((LeftOut) entry).reason())
            .toList());
    assertEquals(0, wishes(read(sample("ipfs-pin-ls.txt"), null)).get(2).pin().spec().maxDepth());
  }

  @Test
  void unpacks() throws IOException {
    byte[] plain = sample("cids-with-heading.txt");
    ByteArrayOutputStream gzip = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(gzip)) {
      out.write(plain);
    }
    assertEquals(3, wishes(read(gzip.toByteArray(), null)).size());
    assertEquals(3, wishes(read(zip(plain, "__MACOSX/._a.txt", "dir/", "a.txt"), null)).size());
  }

  private static byte[] zip(byte[] content, String... names) throws IOException {
    ByteArrayOutputStream zip = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(zip)) {
      for (String name : names) {
        out.putNextEntry(new ZipEntry(name));
        if (!name.endsWith("/")) {
          out.write(content);
        }
      }
    }
    return zip.toByteArray();
  }

  @Test
  void saysWhatToDoWithWhatItCannotUnpack() throws IOException {
    byte[] bzip2 = {'B', 'Z', 'h', '9', 0, 0, 0, 0, 0};
    ProblemException unknown = assertThrows(ProblemException.class, () -> read(bzip2, null));
    assertEquals(ErrorCodes.UNKNOWN_COMPRESSION, unknown.problem().code());
    assertEquals("bzip2 -dc FILE | pinfold import -", unknown.problem().details().get("next"));
    byte[] several = zip((HOLIDAY + "\n").getBytes(StandardCharsets.UTF_8), "a", "b");
    byte[] workbook = zip(new byte[1], "[Content_Types].xml", "xl/workbook.xml");
    for (byte[] archive : List.of(several, workbook)) {
      ProblemException refused = assertThrows(ProblemException.class, () -> read(archive, null));
      assertEquals("unusable_archive", refused.problem().code());
    }
  }

  @Test
  void oneMistakeStopsNothingBehindIt() {
    String broken = HOLIDAY.substring(0, 45) + "0";
    List<Listed> list = read(broken + "\nnonsense\n" + MUSIC + "\n" + HOLIDAY + "x\n" + NOTES);
    assertEquals(List.of(MUSIC, NOTES), cids(list));
    assertEquals(List.of(1L, 2L, 4L), unusable(list).stream().map(Unusable::line).toList());
    assertEquals(broken, unusable(list).getFirst().cid());
    assertTrue(unusable(list).getFirst().problem().message().startsWith("Invalid CID: "));

    List<Listed> table =
        read(
            "name,cid\na,"
                + broken
                + "\n\"b,"
                + MUSIC
                + "\nc,"
                + NOTES
                + "\nf,\n\"d\ne\","
                + MUSIC);
    assertEquals(List.of(NOTES, MUSIC), cids(table));
    assertEquals(List.of("c", "d\ne"), names(table));
    assertEquals(List.of(2L, 3L, 5L), unusable(table).stream().map(Unusable::line).toList());

    List<Listed> json =
        read("[{\"cid\":\"" + broken + "\"},\n{\"cid\":\"x\ny\"},\n{\"cid\":\"" + NOTES + "\"}]");
    assertEquals(List.of(NOTES), cids(json));
    assertEquals(List.of(1L, 2L), unusable(json).stream().map(Unusable::line).toList());
  }

  @Test
  void tellsOfWhatHasNoCidAtAll() {
    assertEquals(40, unusable(read("nothing\n".repeat(40))).size());
    assertEquals(List.of(), read(""));
    assertEquals(List.of(), read("[]"));
    byte[] latin = (MUSIC + ",K\u00f6ln\n" + NOTES + ",a\n").getBytes(StandardCharsets.ISO_8859_1);
    List<Listed> entries = read(latin, null);
    assertEquals("not_utf8", unusable(entries).getFirst().problem().code());
    assertEquals(List.of(NOTES), cids(entries));
  }

  @Test
  void read_unreadableHeader_importsNothing() {
    byte[] latin =
        ("Name;CID;Gr\u00f6\u00dfe\na;" + MUSIC + ";1\n").getBytes(StandardCharsets.ISO_8859_1);
    assertEquals(
        "not_utf8", assertThrows(ProblemException.class, () -> read(latin, null)).problem().code());
    String unclosed = "\"cid,name,previous\n" + MUSIC + ",a," + NOTES + "\n";
    assertEquals(
        "unknown_line_format",
        assertThrows(ProblemException.class, () -> read(unclosed)).problem().code());
  }

  @Test
  void read_gatewayUrls_areCids() {
    String url = "https://gateway.example/ipfs/" + MUSIC + "?filename=a";
    assertEquals(List.of(MUSIC), cids(read(url + "\n")));
    assertEquals(List.of("song"), names(read(url + ",song\n,\n")));
    assertEquals(List.of(MUSIC), cids(read("{\"cid\":\"" + url + "\"}\n")));
    assertEquals(
        "Invalid CID: expected a CID, not a path",
        unusable(read("ipfs://" + MUSIC + "/index.html\n")).getFirst().problem().message());
  }

  @Test
  void takesNamesFromTheColumnThatIsAskedFor() {
    String table = "Name,Album,CID\na,x," + MUSIC + "\nb,y," + NOTES + "\n";
    byte[] bytes = table.getBytes(StandardCharsets.UTF_8);
    assertEquals(List.of("a", "b"), names(read(bytes, null)));
    assertEquals(List.of("x", "y"), names(read(bytes, "album")));
    assertEquals(List.of("x", "y"), names(read(bytes, "2")));
    ProblemException none = assertThrows(ProblemException.class, () -> read(bytes, "artist"));
    assertEquals("unknown_column", none.problem().code());
    byte[] list = MUSIC.getBytes(StandardCharsets.UTF_8);
    ProblemException noTable = assertThrows(ProblemException.class, () -> read(list, "album"));
    assertEquals("no_columns", noTable.problem().code());
  }

  @Test
  void readsNamesAsPeopleSaveThem() {
    for (String list :
        List.of(
            "%s,2024\n%s,direct mail\n",
            "CID,Description\n%s,2024\n%s,direct mail",
            "cid,name\r%s,2024\r%s,direct mail\r",
            "%s 2024\n%s direct mail\n",
            "CID name\r%s  2024\r%s  direct mail",
            "added %s 2024\nadded %s direct mail\n",
            " 12 B / 24 B [==>--]  50.00%%\u001b[2K\radded %s 2024\n 24 B / 24 B [=====] 100.00%%\u001b[2K\radded %s direct mail\n",
            "{\"Name\":\"2024\",\"Hash\":\"%s\",\"Size\":\"1\"}\n{\"Name\":\"direct mail\",\"Hash\":\"%s\"}")) {
      List<Listed> entries = read(list.formatted(HOLIDAY, MUSIC));
      assertEquals(List.of(), unusable(entries), list);
      assertEquals(List.of(HOLIDAY, MUSIC), cids(entries), list);
      assertEquals(List.of("2024", "direct mail"), names(entries), list);
    }
  }

  @Test
  void reportsColumnsThatMayBeNames() {
    assertEquals(List.of("2"), unusedColumns("%s,2024\n%s,2025\n"));
    assertEquals(List.of("Nr", "Bezeichnung"), unusedColumns("Nr;CID;Bezeichnung\n1;%s;a\n2;%s;b"));
    assertEquals(List.of("2", "3"), unusedColumns("%s,a,1\n%s,b,2"));
    assertEquals(List.of(), unusedColumns("cid,name,size\n%s,a,1\n%s,b,2"));
  }

  private static List<String> unusedColumns(String table) {
    byte[] file = table.formatted(HOLIDAY, MUSIC).getBytes(StandardCharsets.UTF_8);
    try (PinLists lists =
        new PinLists(
            new ByteArrayInputStream(file), new ClusterLine(Overrides.NONE, () -> UNDATED), null)) {
      assertEquals(2, Stream.generate(lists::next).takeWhile(Objects::nonNull).count());
      return lists.unusedColumns();
    }
  }

  @Test
  void aSecondCidIsNotAName() {
    assertEquals(
        "unknown_line_format", unusable(read(HOLIDAY + " " + MUSIC)).getFirst().problem().code());
  }

  private static String withCids(String text) {
    return text.replace("@1", HOLIDAY).replace("@2", MUSIC).replace("@3", NOTES).replace('~', '\n');
  }

  private static List<String> ignored(byte[] file) {
    try (PinLists lists =
        new PinLists(
            new ByteArrayInputStream(file), new ClusterLine(Overrides.NONE, () -> UNDATED), null)) {
      assertEquals(
          List.of(),
          unusable(
              Stream.generate(lists::next)
                  .takeWhile(Objects::nonNull)
                  .map(entry -> entry.reading().get())
                  .toList()));
      return lists.ignored();
    }
  }

  @Test
  void read_pinWithMeta_keepsTheMetadata() {
    Wish pin = wishes(read(withCids("{\"cid\":\"@1\",\"meta\":{\"order\":17}}"))).getFirst();
    assertEquals(Map.of("order", "17"), pin.pin().spec().metadata());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "@1,@2,@3",
        "@1, @2,~@3",
        "@1;@2~@3",
        "@1,~@2,@3",
        "name,image,animation~a,ipfs://@1,ipfs://@2~b,,@3"
      })
  void read_severalCidsPerRow_pinsAll(String table) {
    assertEquals(List.of(HOLIDAY, MUSIC, NOTES), cids(read(withCids(table))));
    assertEquals(List.of(), ignored(withCids(table).getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cid,name,size,empty~@1,a,,~@2,b,7,,x | column 5, column size
          cid,previous~@1,@2 | CIDs in column previous
          Our pins~cid,name~@1,a | line 1 (no CID)
          {"cid":"@1","owner":"a","note":null} | field owner
          {"cid":"@1","metadata":{},"meta":{"a":"b"}} | field meta
          {"cid":"@1","mode":"direct","max_depth":-1} | field mode (contradicts max_depth)
          {"requestid":"1","pin":{"cid":"@1","tags":["t"],"x":1}} | field pin.x, field requestid
          {"Keys":{"@1":{"Type":"direct","Size":1}}} | field Size
          {"after":{"cid":"@1","x":1},"y":1} | field x, field y
          {"data":{"files":["@1"],"next_page_token":"t"}} | field next_page_token (outside the list)
          {"more":["@3"],"files":["@1"],"cid":"@2"} | field cid (outside the list), field more (outside the list)
          """)
  void read_inputWithoutEffect_isReported(String input, String expected) {
    assertEquals(
        expected, String.join(", ", ignored(withCids(input).getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void read_clusterExport_ignoresNothing() throws IOException {
    assertEquals(List.of(), ignored(sample("cluster-1.ndjson")));
  }

  @Test
  void read_manyUnusedColumns_limitsTheReport() {
    List<String> ignored = ignored((HOLIDAY + ",x".repeat(500)).getBytes(StandardCharsets.UTF_8));
    assertEquals(51, ignored.size());
    assertEquals("and others", ignored.getLast());
  }
}
