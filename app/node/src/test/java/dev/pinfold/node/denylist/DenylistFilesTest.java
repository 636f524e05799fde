package dev.pinfold.node.denylist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.gateway.Takedowns;
import dev.pinfold.http.admin.parts.Denylist;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentRegistry;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DenylistFilesTest {

  @TempDir Path directory;
  private int writes;

  private static byte[] sha256(String text) {
    return DoubleHash.digest("SHA-256", text.getBytes(StandardCharsets.UTF_8));
  }

  private static Cid cid(int n) {
    return Cid.v1(Cid.DAG_PB, Multihash.of(Multihash.SHA2_256, sha256("content " + n)));
  }

  private Path write(String name, String text) throws IOException {
    Path file = Files.writeString(directory.resolve(name), text);
    return Files.setLastModifiedTime(file, FileTime.fromMillis(1_000L * ++writes));
  }

  private DenylistFiles list(String... texts) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String text : texts) {
      files.add(write(files.size() + ".deny", text));
    }
    return new DenylistFiles(files, copies("process-" + writes), Clock.systemUTC());
  }

  private LastValidCopies copies(String server) {
    return new LastValidCopies(directory.resolve("copies").resolve(server), true);
  }

  private static void assertDenied(DenylistFiles list, String denied, String allowed) {
    assertEquals(
        denied.lines().toList(),
        Stream.concat(denied.lines(), allowed.lines())
            .filter(path -> list.find(path) != null)
            .toList());
    assertEquals(List.of(), list.files().stream().filter(file -> file.error() != null).toList());
  }

  private static String error(DenylistFiles list) {
    return list.files().getFirst().error();
  }

  private DenylistFiles list(String text, Charset charset) throws IOException {
    Path file = Files.writeString(directory.resolve("encoded.deny"), text, charset);
    return new DenylistFiles(List.of(file), copies("encoded"), Clock.systemUTC());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void load_fileWithAByteOrderMark_appliesAllRules(Charset charset) throws IOException {
    String rules = "/ipfs/" + cid(1) + "\r\n/ipfs/" + cid(2) + "/café\r\n";
    for (String header : List.of("", "---\r\n", "name: Zoë\r\n---\r\n")) {
      assertDenied(list("\uFEFF" + header + rules, charset), rules, "/ipfs/" + cid(2));
    }
  }

  @Test
  void load_unmarkedEncoding_namesTheCauseUnlessOnlyCommentsAreAffected() throws IOException {
    String rule = "/ipfs/" + cid(1);
    assertDenied(list("# café\n" + rule, StandardCharsets.ISO_8859_1), rule, "");
    String legacy = error(list(rule + "/café", StandardCharsets.ISO_8859_1));
    assertTrue(legacy.startsWith("line 1: the rule is not valid UTF-8"), legacy);
    String wide = error(list(rule, StandardCharsets.UTF_16LE));
    assertTrue(wide.contains("without a byte order mark"), wide);
  }

  @Test
  void load_ruleBetweenPastedSpaces_deniesItsContent() throws IOException {
    String rule = "/ipfs/" + cid(1) + "/page";
    for (String space : List.of("\u00A0", "\u202F", "\u200B", "\u200E", " \u00A0")) {
      assertDenied(list(space + rule + space), rule, "");
      assertDenied(list(rule + space + " # a comment"), rule, "");
    }
  }

  @Test
  void snapshot_afterAReload_keepsItsVersion() throws IOException {
    DenylistFiles list = list("/ipfs/" + cid(1) + "\n");
    Takedowns before = list.snapshot();

    write("0.deny", "/ipfs/" + cid(2) + "\n# end\n");
    list.poll();
    list.poll();

    assertEquals(
        List.of(true, false), List.of(before.denies(cid(1), ""), before.denies(cid(2), "")));
    assertTrue(list.snapshot().denies(cid(2), ""));
  }

  @Test
  void aCidRuleDeniesEveryVersionCodecAndBaseOfItsMultihash() throws IOException {
    Multihash hash = cid(1).multihash();
    String forms =
        String.join(
            "\n",
            cid(1).toString(),
            cid(1).toString().toUpperCase(Locale.ROOT),
            Cid.v0(hash).toString(),
            "f" + HexFormat.of().formatHex(cid(1).bytes()),
            "/ipfs/" + cid(1) + "/child");
    String raw = Cid.v1(Cid.RAW, hash).toString();
    String other = cid(2).toString();
    for (String rule :
        List.of(
            "/ipfs/" + Cid.v0(hash),
            "/ipfs/" + raw + "/",
            "/ipfs/" + cid(1) + "/*",
            "//" + Multihash.of(Multihash.SHA2_256, sha256(Cid.v0(hash).toString())).toBase58())) {
      assertDenied(list(rule), forms + "\n" + raw, other);
    }
    assertDenied(
        list("//" + HexFormat.of().formatHex(sha256(cid(1) + "/"))), forms, other + "\n" + raw);
  }

  @Test
  void everyExceptionPrefixOfKuboAllowsContent() throws IOException {
    for (String prefix : List.of("!", "+", "-")) {
      assertDenied(
          list("/ipfs/%s\n/ipfs/%s\n%s/ipfs/%2$s".formatted(cid(1), cid(2), prefix)),
          cid(1).toString(),
          cid(2).toString());
    }
  }

  @Test
  void rulesForEmptyContentAreIgnored() throws IOException {
    for (String hex : List.of("", "0a020801", "0a0408021800", "a0", "7b7d")) {
      byte[] digest = DoubleHash.digest("SHA-256", HexFormat.of().parseHex(hex));
      Cid empty = Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest));
      assertDenied(
          list("/ipfs/" + empty, "//" + HexFormat.of().formatHex(sha256(empty + "/"))),
          "",
          empty.toString());
    }
  }

  @Test
  void aDomainRuleDeniesTheInlinedName() throws IOException {
    assertDenied(list("/ipns/my-site.example"), "/ipns/my--site-example", "/ipns/my-site-example");
  }

  /// The hashes are the known answers that IPIP-383 gives.
  @Test
  void matchesTheDoubleHashesOfTheSpecification() throws IOException {
    assertDenied(
        list(
            """
            //QmX9dhRcQcKUw3Ws8485T5a9dtjrSCQaUAHnG4iK9i4ceM
            //gW813G35CnLsy7gRYYHuf63hrz71U1xoLFDVeV7actx6oX
            //d9d295bde21f422d471a90f2a37ec53049fdf3e5fa3ee2e8f20e10003da429e7
            //c555c4de78827ba42527dd3dc5398db38d6c0a8c345a88e0158b2d100f317e50
            """),
        """
        bafybeidjwik6im54nrpfg7osdvmx7zojl5oaxqel5cmsz46iuelwf5acja
        /ipfs/bafyb4ieqht3b2rssdmc7sjv2cy2gfdilxkfh7623nvndziyqnawkmo266a/path
        bafybeiefwqslmf6zyyrxodaxx4vwqircuxpza5ri45ws3y5a62ypxti42e
        /ipns/bad-domain-name.tld
        """,
        """
        bafyb4ieqht3b2rssdmc7sjv2cy2gfdilxkfh7623nvndziyqnawkmo266a
        /ipfs/bafyb4ieqht3b2rssdmc7sjv2cy2gfdilxkfh7623nvndziyqnawkmo266a/path2
        /ipns/good-domain-name.tld
        """);
  }

  @Test
  void pathRulesDenyOnlyTheirPaths() throws IOException {
    String root = "/ipfs/" + cid(1);
    assertDenied(
        list(
            """
            @/a%20b+c
            @/photos/*
            !@/photos/public*
            /ipns/Site.Example
            """
                .replace("@", root)),
        """
        @/a b+c/
        @/x/../photos//1.jpg
        @/photoshop
        /ipns/site.example./page
        """
            .replace("@", root),
        """
        @
        @/a b+c/d
        @/photo
        @/photos/public/1.jpg
        /ipns/other.example
        """
            .replace("@", root));
  }

  @Test
  void theLastRuleWinsAcrossFormsAndFiles() throws IOException {
    String hashed = "//" + HexFormat.of().formatHex(sha256(cid(1) + "/"));
    assertDenied(
        list(
            String.join(
                "\n",
                hashed,
                "!/ipfs/" + cid(1),
                "!/ipfs/" + cid(2),
                "/ipfs/" + cid(2),
                "/ipfs/" + cid(3),
                "!/ipfs/" + cid(4)),
            "!/ipfs/" + cid(3) + "\n/ipfs/" + cid(4)),
        cid(2) + "\n" + cid(4),
        cid(1) + "\n" + cid(3));
  }

  @Test
  void theHeaderAndHintsGiveTheNameAndReason() throws IOException {
    DenylistFiles list =
        list(
            """
            version: 1
            name: Takedowns
            custom: [ignored]
            hints:
              reason: court order
            ---
            # a comment

            /ipfs/%s status:410 reason:malware
            /ipfs/%s
            """
                .formatted(cid(1), cid(2))
                .replace("\n", "\r\n"));
    assertEquals(new Denylist.Denial("Takedowns", 9, "malware"), list.find(cid(1)));
    assertEquals(new Denylist.Denial("Takedowns", 10, "court order"), list.find(cid(2)));
    assertEquals(
        Map.of("cid", cid(1).toString(), "list", "Takedowns", "reason", "malware"),
        list.rejection(cid(1)).details());
  }

  static Stream<Arguments> invalidFiles() {
    return Stream.of(
        Arguments.of("", "it has 0 rules instead of 1"),
        Arguments.of("name: Takedowns\n---\n# end\n# rules\n", "seems truncated"),
        Arguments.of("/ipns/a.example reason: spam\n---\n", "contains a rule"),
        Arguments.of("/ipns/a.example reason:spam !/ipns/b.example", "several rules"),
        Arguments.of("/ipns/a.example,/ipns/b.example", "several rules"),
        Arguments.of("/ipfs/" + cid(3) + " " + cid(4), "several rules"),
        Arguments.of("/ipfs/" + cid(3) + "/ipfs/" + cid(4), "several rules"),
        Arguments.of("version: 2\n---\n", "unsupported version"),
        Arguments.of("name: [\n---\n", "not valid YAML"),
        Arguments.of("# list\n/ipfs/nothing\n", "line 2: invalid path"),
        Arguments.of("<html>\n<body>", "line 1: a rule must start with"),
        Arguments.of("//d9d295bde2", "line 1: a double hash must be"),
        Arguments.of("/ipns/a.example/%zz", "line 1: "),
        Arguments.of(
            "//" + Multihash.of(0xD5, new byte[16]).toBase58(), "unsupported hash function md5"),
        Arguments.of("/".repeat(3 << 20), "line 1 is longer than 2 MiB"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("invalidFiles")
  void anInvalidFileKeepsTheLastValidList(String text, String expected) throws IOException {
    DenylistFiles list = list("/ipfs/" + cid(1));
    write("0.deny", text);
    list.poll();
    list.poll();
    assertTrue(error(list).contains(expected), error(list));
    assertNotNull(list.find(cid(1)));
    write("0.deny", "/ipfs/" + cid(2));
    list.poll();
    list.poll();
    assertDenied(list, cid(2).toString(), cid(1).toString());
  }

  @Test
  void aFileThatIsMissingOrStillChangingKeepsItsRules() throws IOException {
    DenylistFiles list = list("/ipfs/" + cid(1));
    write("0.deny", "");
    list.poll();
    assertNotNull(list.find(cid(1)));
    Files.delete(directory.resolve("0.deny"));
    list.poll();
    list.poll();
    assertEquals("file not found; the previous list stays in use", error(list));
    assertNotNull(list.find(cid(1)));
  }

  @Test
  void withoutAnEarlierListTheValidLinesAreUsed() throws IOException {
    DenylistFiles list = list("typo\n/ipfs/" + cid(1));
    assertNotNull(list.find(cid(1)));
    assertTrue(error(list).endsWith("only the valid lines are in use"));
  }

  @Test
  @Tag("imports")
  void aMillionRulesTakeTwentyBytesEach() throws IOException {
    int count = 1_000_000;
    Path file = directory.resolve("large.deny");
    try (Writer out = Files.newBufferedWriter(file)) {
      for (int n = 0; n < count; n++) {
        out.write(
            n % 2 == 0
                ? "//" + HexFormat.of().formatHex(sha256(cid(n) + "/")) + "\n"
                : "//"
                    + Multihash.of(Multihash.SHA2_256, sha256(cid(n).multihash().toBase58()))
                        .toBase58()
                    + "\n");
      }
    }
    RuleSet rules = DenylistParser.parse(file).rules();
    assertEquals(count, rules.size());
    assertTrue(rules.bytes() < 21L * count, "bytes: " + rules.bytes());
    for (int n = 0; n < 2 * count; n += 7) {
      RuleSet.Match match = rules.match(ContentPath.of(cid(n)));
      assertEquals(n < count ? n + 1 : 0, match == null ? 0 : match.line());
    }
  }

  private static String rules(int... numbers) {
    return IntStream.of(numbers)
        .mapToObj(n -> "/ipfs/" + cid(n) + "\n")
        .collect(Collectors.joining());
  }

  private void replace(DenylistFiles list, String text) throws IOException {
    write("0.deny", text);
    list.poll();
    list.poll();
  }

  @Test
  void load_anyLineEnd_appliesEveryRule() throws IOException {
    for (String end : List.of("\n", "\r\n", "\r")) {
      for (String start : List.of("# a\n# b\n", "name: 0.deny\n---\n")) {
        DenylistFiles list = list((start + rules(1, 2)).replace("\n", end));
        assertEquals(new Denylist.Denial("0.deny", 4, ""), list.find(cid(2)));
        assertNull(error(list));
      }
    }
  }

  @Test
  void parse_entriesWithoutEffect_listsThem() throws IOException {
    DenylistParser.Parsed parsed =
        DenylistParser.parse(
            write(
                "a.deny",
                """
    !/ipfs/@ source:https://example.org/ipfs/@ # replaces /ipfs/@
    /ipfs/@/my file
    /ipfs/bafkqaaa
    """
                    .replace("@", cid(1).toString())));
    assertNull(parsed.error());
    assertEquals(
        List.of(
            "the hint source",
            "the text after a space on line 2",
            "the rule for empty content on line 3"),
        List.copyOf(parsed.ignored()));
  }

  @Test
  void poll_fewerRules_acceptsOnlyAWithdrawalOrAMarkedEnd() throws IOException {
    DenylistFiles list = list(rules(1, 2, 3, 4));
    for (String truncated : List.of(rules(1, 2, 3), rules(4))) {
      replace(list, truncated);
      assertTrue(error(list).contains("seems truncated"), error(list));
      assertEquals(4, list.files().getFirst().rules());
    }
    replace(list, rules(1, 3, 4));
    assertDenied(list, rules(1, 3, 4), rules(2));
    replace(list, "# end\n\n");
    assertDenied(list, "", rules(1, 3, 4));
  }

  @Test
  void start_truncatedSinceThePreviousLeader_reportsItUntilConfirmed() throws IOException {
    try (Database database = Database.open(directory.resolve("store"))) {
      Registry registry = new DocumentRegistry(database);
      assertNull(error(lead(registry, "a", rules(1, 2, 3))));
      for (String member : List.of("b", "c")) {
        DenylistFiles list = lead(registry, member, rules(1, 2));
        assertTrue(error(list).contains("2 rules instead of 3"), error(list));
        assertNotNull(list.find(cid(1)));
      }
      assertNull(error(lead(registry, "d", rules(1, 2) + "# end")));
      assertNull(error(lead(registry, "e", rules(1, 2))));
    }
  }

  private DenylistFiles restart(String text) throws IOException {
    return new DenylistFiles(List.of(write("0.deny", text)), copies("one"), Clock.systemUTC());
  }

  private static List<Integer> denied(DenylistFiles list) {
    return IntStream.rangeClosed(1, 5).filter(n -> list.denies(cid(n))).boxed().toList();
  }

  @Test
  void restart_withADamagedFile_keepsTheLastValidRules() throws IOException {
    replace(restart(rules(1, 2)), rules(1, 2, 3, 4));

    for (String damaged : List.of("", rules(1), rules(1, 2, 3, 4) + "/ipfs/nonsense\n")) {
      DenylistFiles list = restart(damaged);
      assertEquals(List.of(1, 2, 3, 4), denied(list));
      assertTrue(error(list).endsWith("the previous list are in use"), error(list));
    }
    DenylistFiles list = restart(rules(5));
    assertEquals(List.of(1, 2, 3, 4, 5), denied(list));

    replace(list, rules(5) + "# end\n");
    assertEquals(List.of(5), denied(list));
    assertEquals(List.of(5), denied(restart("")));
  }

  private DenylistFiles lead(Registry registry, String member, String text) throws IOException {
    Files.createDirectory(directory.resolve(member));
    List<Path> paths = List.of(write(member + "/0.deny", text), write("0.deny", ""));
    StoredBaselines baselines = new StoredBaselines(registry, paths);
    DenylistFiles list =
        new DenylistFiles(paths, baselines::get, copies(member), Clock.systemUTC());
    baselines.save(list.baselines());
    assertNull(list.files().getLast().error());
    return list;
  }
}
