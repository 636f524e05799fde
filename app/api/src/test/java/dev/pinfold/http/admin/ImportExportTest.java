package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.error.Failure;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Wish;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Pinsets of IPFS Cluster, in and out.
class ImportExportTest {

  private static final Path EXAMPLES = Path.of("..", "..", "examples", "pins.ndjson");
  private static final String PEER = "12D3KooWGHTKzeT4KaLGLrbKKyT8zKrBPXAUBRzCAN6ZMDMo4M6M";
  private static final String IMPORT = "/v1/import?owner=alice";

  @TempDir Path directory;
  private TestServer server;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
    server.post("/v1/owners", "{\"name\":\"alice\"}");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /// The pins of the examples as the cluster exports them now, with all kinds of values.
  private static List<ObjectNode> examples() {
    List<ObjectNode> lines = new ArrayList<>();
    try {
      for (String example : Files.readAllLines(EXAMPLES)) {
        JsonNode pin = Answer.read(example);
        int n = lines.size();
        String cid = pin.path("cid").asText();
        ObjectNode line = (ObjectNode) Answer.read("{}");
        boolean everywhere = n % 3 == 0;
        line.put("replication_factor_min", everywhere ? -1 : 1);
        line.put("replication_factor_max", everywhere ? -1 : 2);
        line.put("name", pin.path("name").asText() + (n % 5 == 0 ? " <é&\u2028>" : ""));
        line.put("mode", n % 4 == 0 ? "direct" : "recursive");
        line.put("shard_size", 0);
        line.putNull("user_allocations");
        line.put("expire_at", n % 7 == 0 ? "2131-01-01T00:00:00Z" : "0001-01-01T00:00:00Z");
        line.set("metadata", pin.path("meta"));
        line.putNull("pin_update");
        line.putArray("origins");
        if (n % 6 == 0) {
          line.withArray("origins").add("/ip4/192.0.2.7/tcp/4001/p2p/" + PEER);
        }
        line.put("cid", cid);
        line.put("type", n % 11 == 0 ? "meta-pin" : "pin");
        line.putArray("allocations");
        if (!everywhere) {
          line.withArray("allocations").add(PEER);
        }
        line.put("max_depth", n % 4 == 0 ? 0 : -1);
        line.putNull("reference");
        if (n % 11 == 0) {
          line.put("reference", lines.isEmpty() ? cid : lines.getLast().path("cid").asText());
        }
        line.put("timestamp", "2022-10-21T08:50:48" + (n % 2 == 0 ? "Z" : ".304123456Z"));
        lines.add(line);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return lines;
  }

  /// The same as versions before 1 wrote it.
  private static ObjectNode old(ObjectNode line) {
    ObjectNode old = line.deepCopy();
    old.putObject("cid").put("/", line.path("cid").asText());
    old.put("type", line.path("type").asText().equals("pin") ? 2 : 4);
    old.remove("mode");
    old.remove("origins");
    if (line.path("reference").isTextual()) {
      old.putObject("reference").put("/", line.path("reference").asText());
    }
    return old;
  }

  private static String text(List<? extends JsonNode> lines) {
    StringBuilder text = new StringBuilder();
    lines.forEach(line -> text.append(line).append('\n'));
    return text.toString();
  }

  private Map<String, JsonNode> exported() {
    Answer answer = server.get("/v1/export");
    assertEquals(200, answer.status());
    assertEquals("", answer.trailer());
    Map<String, JsonNode> pins = new TreeMap<>();
    answer.lines().forEach(pin -> assertNull(pins.put(pin.path("cid").asText(), pin)));
    return pins;
  }

  private static Map<String, JsonNode> byCid(List<ObjectNode> lines) {
    Map<String, JsonNode> pins = new TreeMap<>();
    lines.forEach(line -> pins.put(line.path("cid").asText(), line));
    return pins;
  }

  private static JsonNode last(Answer answer) {
    return answer.lines().getLast();
  }

  private static void checkEnd(Answer answer, long lines, long imported, long refused) {
    assertEquals(200, answer.status(), answer.body());
    JsonNode end = last(answer);
    assertTrue(end.path("done").asBoolean(), end.toString());
    assertEquals(lines, end.path("lines").asLong());
    assertEquals(imported, end.path("imported").asLong());
    assertEquals(refused, end.path("refused").asLong());
  }

  /// What an export of the store prints for a pin without origins and one without metadata.
  private static Map<String, JsonNode> asPrinted(List<ObjectNode> lines) {
    Map<String, JsonNode> pins = byCid(lines);
    for (JsonNode pin : pins.values()) {
      if (pin.path("metadata").isEmpty()) {
        ((ObjectNode) pin).putNull("metadata");
      }
    }
    return pins;
  }

  @Test
  void comesBackAsItWentIn() {
    List<ObjectNode> lines = examples();
    checkEnd(server.post(IMPORT, text(lines)), lines.size(), lines.size(), 0);
    assertEquals(asPrinted(lines), exported());
    assertEquals(
        Integer.toString(lines.size()), server.get("/v1/export").headers().get("x-pin-count"));
    // Once more, it changes nothing.
    checkEnd(server.post(IMPORT, text(lines)), lines.size(), lines.size(), 0);
    assertEquals(asPrinted(lines), exported());
  }

  @Test
  void takesWhatItExportsElsewhere() throws IOException {
    List<ObjectNode> lines = examples();
    server.post(IMPORT, text(lines));
    String export = server.get("/v1/export").body();
    Path other = Files.createDirectory(directory.resolve("other"));
    try (TestServer second = new TestServer(other)) {
      checkEnd(second.post("/v1/import", export), lines.size(), lines.size(), 0);
      List<String> before = export.lines().sorted().toList();
      assertEquals(before, second.get("/v1/export").body().lines().sorted().toList());
      assertEquals(
          lines.size(),
          second.get("/v1/owners/cluster").json().path("requests").path("total").asInt());
    }
  }

  @Test
  void readsTheOldForm() {
    List<ObjectNode> lines = examples();
    List<ObjectNode> olds = lines.stream().map(ImportExportTest::old).toList();
    checkEnd(server.post(IMPORT, text(olds)), lines.size(), lines.size(), 0);
    lines.forEach(line -> line.putArray("origins"));
    assertEquals(asPrinted(lines), exported());
  }

  @Test
  void readsDocumentsOverSeveralLines() {
    List<ObjectNode> lines = examples().subList(0, 300);
    StringBuilder pretty = new StringBuilder();
    lines.forEach(line -> pretty.append(line.toPrettyString()).append("\n\n"));
    String text = pretty.toString();
    Answer answer = server.post(IMPORT, text);
    checkEnd(answer, text.lines().count(), 300, 0);
    assertEquals(asPrinted(lines), exported());
  }

  @Test
  void unpacksAndKnowsWhenThatCannotBe() throws IOException {
    List<ObjectNode> lines = examples();
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    // Two members, as files that were put together have them.
    for (List<ObjectNode> half : List.of(lines.subList(0, 500), lines.subList(500, lines.size()))) {
      try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
        out.write(text(half).getBytes(StandardCharsets.UTF_8));
      }
    }
    byte[] bytes = packed.toByteArray();
    MemoryTransport parts = new MemoryTransport("POST", IMPORT, "Content-Encoding", "gzip");
    for (int at = 0; at < bytes.length; at += 1000) {
      parts.send(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + 1000)));
    }
    checkEnd(server.send(parts), lines.size(), lines.size(), 0);
    assertEquals(asPrinted(lines), exported());

    Answer cut =
        server.send(
            new MemoryTransport("POST", IMPORT).send(Arrays.copyOf(bytes, bytes.length - 9)));
    assertFalse(last(cut).path("done").asBoolean());
    assertEquals("input_unreadable", last(cut).path("reason").asText());
    Answer unknown = server.post(IMPORT, "{}", "Content-Encoding", "br");
    assertEquals(415, unknown.status());
  }

  @Test
  void tellsWhichLinesAreBadAndImportsTheOthers() {
    List<ObjectNode> lines = examples().subList(0, 700);
    List<String> body = new ArrayList<>(lines.stream().map(JsonNode::toString).toList());
    body.add(3, "{\"cid\":\"nothing\"}");
    body.add(300, "garbage");
    body.add(301, "");
    body.add(302, "{\"cid\":\"" + TestServer.cid("x"));
    body.add(600, "{\"x\":\"" + "y".repeat(1 << 20) + "\"}");
    Answer answer = server.post(IMPORT, String.join("\n", body));
    checkEnd(answer, 705, 700, 4);
    List<JsonNode> refused =
        answer.lines().stream()
            .filter(line -> line.path("refused").isObject())
            .map(line -> line.path("refused"))
            .toList();
    assertEquals(
        List.of(4, 301, 303, 601),
        refused.stream().map(line -> line.path("line").asInt()).toList());
    assertEquals(
        List.of("invalid_cid", "malformed_json", "malformed_json", "json_document_too_long"),
        refused.stream().map(line -> line.path("reason").asText()).toList());
    assertTrue(refused.stream().noneMatch(line -> line.path("message").asText().isEmpty()));
    assertEquals(asPrinted(lines), exported());
  }

  @Test
  void goesOnWhereItWasCutOff() {
    List<ObjectNode> lines = examples();
    String whole = text(lines);
    String half = whole.substring(0, whole.length() / 2);
    Answer cut = server.post(IMPORT, half);
    JsonNode end = last(cut);
    assertFalse(end.path("done").asBoolean(true));
    assertEquals("json_document_cut_off", end.path("reason").asText());
    long done = end.path("lines").asLong();
    assertEquals(half.lines().count() - 1, done);
    assertEquals(done, end.path("imported").asLong());
    assertEquals(done + 1, end.path("details").path("line").asLong());
    assertEquals(done, exported().size());

    Answer rest = server.post(IMPORT + "&skip=" + done, whole);
    checkEnd(rest, lines.size(), lines.size() - done, 0);
    assertEquals(asPrinted(lines), exported());
  }

  @Test
  void import_storeBrieflyUnavailable_retriesAndRejectsNothing() {
    List<ObjectNode> lines = examples();
    server.unavailableBatches.set(3);

    checkEnd(server.post(IMPORT, text(lines)), lines.size(), lines.size(), 0);

    assertEquals(0, server.unavailableBatches.get());
    assertEquals(asPrinted(lines), exported());
  }

  @Test
  void import_storeStaysUnavailable_stopsBeforeTheFirstFailedLine() {
    List<ObjectNode> lines = examples().subList(0, 10);
    server.unavailableBatches.set(Integer.MAX_VALUE);

    JsonNode end = last(server.post(IMPORT, text(lines)));

    assertFalse(end.path("done").asBoolean(true));
    assertEquals("store_unavailable", end.path("reason").asText());
    assertEquals(0, end.path("lines").asLong(-1));
    assertEquals(0, end.path("refused").asLong(-1));
  }

  @Test
  void keepsWhatItAcknowledgedWhenReadingFails() {
    List<ObjectNode> lines = examples();
    Answer answer =
        server.send(
            new MemoryTransport("POST", IMPORT)
                .send(text(lines.subList(0, 600)))
                .fail(Failure.of(408, "request_timeout", "too slow").raise()));
    JsonNode end = last(answer);
    assertEquals("request_timeout", end.path("reason").asText());
    long done = end.path("lines").asLong();
    assertTrue(done >= 599, end.toString());
    checkEnd(
        server.post(IMPORT + "&skip=" + done, text(lines)), lines.size(), lines.size() - done, 0);
    assertEquals(asPrinted(lines), exported());
  }

  @Test
  void endsQuietlyWhenTheClientHasGone() {
    Answer answer =
        server.send(
            new MemoryTransport("POST", IMPORT).send(text(examples().subList(0, 600))).leave());
    assertTrue(answer.aborted());
    assertTrue(exported().size() >= 599);
  }

  @Test
  void tellsHowFarItIsWhileItGoesOn() throws InterruptedException {
    MemoryTransport transport = new MemoryTransport("POST", IMPORT);
    Thread thread = server.start(transport);
    int sent = 0;
    while (!transport.body().contains("\"lines\"")) {
      StringBuilder some = new StringBuilder();
      for (int i = 0; i < 100; i++) {
        some.append("{\"cid\":\"%s\"}\n".formatted(TestServer.cid("p" + sent++)));
      }
      transport.send(some.toString());
      Thread.sleep(5);
    }
    JsonNode progress = Answer.read(transport.body().lines().findFirst().orElseThrow());
    assertEquals(progress.path("lines").asLong(), progress.path("imported").asLong());
    assertFalse(progress.has("done"));
    assertTrue(server.store.pinCount() >= progress.path("imported").asLong());
    transport.finish();
    thread.join();
    checkEnd(Answer.of(transport), sent, sent, 0);
  }

  @Test
  void takesTheLastOfSeveralLinesOfOneCid() {
    StringBuilder body = new StringBuilder();
    for (int i = 0; i < 3_000; i++) {
      body.append(
          "{\"cid\":\"%s\",\"name\":\"n%d\"}\n".formatted(TestServer.cid("c" + i % 300), i));
    }
    checkEnd(server.post(IMPORT, body.toString()), 3_000, 3_000, 0);
    Map<String, JsonNode> pins = exported();
    assertEquals(300, pins.size());
    for (int i = 0; i < 300; i++) {
      assertEquals("n" + (2_700 + i), pins.get(TestServer.cid("c" + i)).path("name").asText());
    }
  }

  @Test
  void letsTheOperatorDecideWhereThePinsGo() {
    String target = IMPORT + "&replication-min=1&replication-max=2&allocations=p1,p2";
    checkEnd(server.post(target, text(examples().subList(0, 10))), 10, 10, 0);
    for (JsonNode pin : exported().values()) {
      assertEquals(1, pin.path("replication_factor_min").asInt());
      assertEquals(2, pin.path("replication_factor_max").asInt());
      assertEquals("[\"p1\",\"p2\"]", pin.path("allocations").toString());
    }
    assertEquals("invalid_peer", server.post(IMPORT + "&allocations=a%7Cb", "").code());
    assertEquals(400, server.post(IMPORT + "&replication-min=-2", "").status());
    assertEquals(400, server.post(IMPORT + "&skip=-1", "").status());
    assertEquals("owner_not_found", server.post("/v1/import?owner=carol", "").code());
    assertEquals("unknown_parameter", server.post(IMPORT + "&rmin=1", "").code());
  }

  @Test
  void refusesAnOwnerWhoMayNotWrite() {
    server.patch("/v1/owners/alice", "{\"suspended\":true}");
    Answer answer = server.post(IMPORT, text(examples()));
    assertEquals(409, answer.status());
    assertEquals("owner_suspended", answer.code());
    assertEquals(0, server.store.pinCount());
  }

  @Test
  void refusesWhatGoesBeyondTheQuota() {
    server.patch("/v1/owners/alice", "{\"pins_max\":10}");
    Answer answer = server.post(IMPORT, text(examples().subList(0, 300)));
    checkEnd(answer, 300, 10, 290);
    assertEquals(
        "quota_exceeded", answer.lines().getFirst().path("refused").path("reason").asText());
  }

  @Test
  void leavesOutWhatNobodyWantsAnyMore() {
    server.beat("p1", "s1");
    String kept = TestServer.cid("kept");
    String going = TestServer.cid("going");
    for (String cid : List.of(kept, going)) {
      server.put("/v1/owners/alice/pins/" + cid, "{}");
    }
    server.delete("/v1/owners/alice/pins/" + going);
    assertEquals(List.of(kept), List.copyOf(exported().keySet()));
    assertEquals("2", server.get("/v1/export").headers().get("x-pin-count"));
  }

  @Test
  void export_ledByAnExpiringDirectRequest_keepsTheContentOfTheOthers() {
    Cid cid = Cid.parse(TestServer.cid("shared"));
    PinSpec leading =
        new PinSpec.Builder()
            .mode(PinMode.DIRECT)
            .expireAt(server.now().plusSeconds(3_600))
            .build();
    server
        .services
        .pins()
        .want(server.owners.ensure("alice"), Wish.of(cid, PinSpec.DEFAULT, false));
    server.services.pins().want(server.owners.ensure("bob"), Wish.of(cid, leading, true));

    JsonNode line = server.get("/v1/export").lines().getFirst();
    assertEquals("recursive", line.path("mode").asText());
    assertEquals(-1, line.path("max_depth").asInt());
    assertEquals("0001-01-01T00:00:00Z", line.path("expire_at").asText());
  }

  @Test
  void import_withHigherFactorsThanAnUnkeyedRequest_addsARequest() {
    server.beat("p1", "s1");
    Cid cid = Cid.parse(TestServer.cid("few"));
    PinSpec one = new PinSpec.Builder().replication(1, 1).build();
    server.services.pins().want(server.owners.ensure("alice"), Wish.of(cid, one, false));

    String line =
        "{\"cid\":\"%s\",\"replication_factor_min\":1,\"replication_factor_max\":2}".formatted(cid);
    checkEnd(server.post(IMPORT, line), 1, 1, 0);
    assertEquals(2, server.get("/v1/pins?owner=alice").json().findValues("cid").size());
  }

  @Test
  void import_ofUnkeyedRequests_addsOnlyWhatTheyDoNotKeep() {
    Owner alice = server.owners.ensure("alice");
    StringBuilder list = new StringBuilder("cid\n");
    PinSpec expiring = new PinSpec.Builder().expireAt(server.now().plusSeconds(3_600)).build();
    PinSpec direct = new PinSpec.Builder().mode(PinMode.DIRECT).build();
    for (PinSpec spec : List.of(PinSpec.DEFAULT, expiring, direct)) {
      Cid cid = Cid.parse(TestServer.cid(spec.toString()));
      server.services.pins().want(alice, Wish.of(cid, spec, false));
      list.append(cid).append('\n');
    }
    for (String dry : List.of("&dry-run=true", "")) {
      Answer answer = server.post(IMPORT + dry, list.toString());
      checkEnd(answer, 4, 2, 0);
      assertEquals(1, last(answer).path("unchanged").asInt());
    }
    assertEquals(5, server.get("/v1/pins?owner=alice").json().findValues("cid").size());
  }

  @Test
  void takesListsThatKnowNoMoreThanCids() {
    String known = TestServer.cid("known");
    String other = TestServer.cid("other");
    server.post(IMPORT, "{\"cid\":\"%s\",\"name\":\"mine\"}".formatted(known));
    String list = "cid,name\n%s,a\n%s,b\nnothing,c\n".formatted(known, other);
    checkEnd(server.post(IMPORT + "&dry-run=true", list), 4, 1, 1);
    Answer answer = server.post(IMPORT, list);
    checkEnd(answer, 4, 1, 1);
    assertEquals(1, last(answer).path("unchanged").asInt());
    assertEquals("{\"table\":2}", last(answer).path("forms").toString());
    JsonNode refused = answer.lines().getFirst().path("refused");
    assertEquals("nothing", refused.path("cid").asText());
    Map<String, JsonNode> pins = exported();
    assertEquals("mine", pins.get(known).path("name").asText());
    assertEquals("b", pins.get(other).path("name").asText());
    assertEquals(-1, pins.get(other).path("replication_factor_min").asInt());
  }

  @Test
  void leavesOutPinsThatOthersHold() {
    String below = "%s indirect\n".formatted(TestServer.cid("below"));
    Answer answer = server.post(IMPORT, TestServer.cid("above") + " recursive\n" + below);
    checkEnd(answer, 2, 1, 0);
    assertEquals("{\"indirect\":1}", last(answer).path("left_out").toString());
  }

  @Test
  void changesNothingInADryRun() {
    String lines = text(examples().subList(0, 300)) + "nothing\n";
    Answer answer = server.post("/v1/import?dry-run=true", lines);
    checkEnd(answer, 301, 300, 1);
    assertEquals("{\"IPFS Cluster\":300}", last(answer).path("forms").toString());
    assertEquals(0, server.store.pinCount());
    assertEquals(404, server.get("/v1/owners/cluster").status());
    assertEquals(400, server.post(IMPORT + "&dry-run=maybe", "").status());
  }

  @Test
  void aDryRunPredictsRepetitionsAndTheQuota() {
    server.post(IMPORT, TestServer.cid("old"));
    assertEquals(200, server.patch("/v1/owners/alice", "{\"pins_max\":4}").status());
    String list =
        String.join(
            "\n",
            List.of("a", "a", "old", "b", "c", "d", "e").stream().map(TestServer::cid).toList());
    for (String dry : List.of("&dry-run=true", "")) {
      Answer answer = server.post(IMPORT + dry, list);
      checkEnd(answer, 7, 3, 2);
      assertEquals(2, last(answer).path("unchanged").asInt(), dry);
      JsonNode refused = answer.lines().getFirst().path("refused");
      assertEquals(6, refused.path("line").asInt(), dry);
      assertEquals("quota_exceeded", refused.path("reason").asText(), dry);
    }
  }

  private static String change(Object before, Object after) {
    return "{\"before\":" + before + ",\"after\":" + after + "}\n";
  }

  private static String pin(String name, String of) {
    return "{\"cid\":\"" + TestServer.cid(of) + "\",\"name\":\"" + name + "\"}";
  }

  @Test
  void mirrorsAPinThatTheSourceHasMovedOrCreatedAgainInAnotherMode() {
    String cid = TestServer.cid("moved");
    String line = "{\"cid\":\"" + cid + "\",\"max_depth\":%d,\"allocations\":[%s]}";
    String before = "null";
    for (String after :
        List.of(
            line.formatted(-1, "\"a\""),
            line.formatted(-1, "\"b\""),
            line.formatted(-1, "\"b\",\"c\""),
            line.formatted(0, "\"d\""))) {
      checkEnd(server.post(IMPORT, change(before, after)), 1, 1, 0);
      JsonNode pin = exported().get(cid);
      assertEquals(
          after,
          line.formatted(
              pin.path("max_depth").asInt(),
              pin.path("allocations").toString().replaceAll("[\\[\\]]", "")));
      before = after;
    }
  }

  @Test
  void makesAChangeOnlyWhereThePinIsAsItWas() {
    server.post(
        IMPORT,
        pin("old", "renamed")
            + pin("old", "gone")
            + pin("mine", "touched")
            + pin("mine", "new")
            + pin("new", "done"));
    String changes =
        change(pin("old", "renamed"), pin("new", "renamed"))
            + change(pin("old", "gone"), null)
            + change(null, pin("added", "added"))
            + change(pin("old", "done"), pin("new", "done"))
            + change(pin("old", "touched"), pin("new", "touched"))
            + change(pin("old", "touched"), null)
            + change(null, pin("new", "new"))
            + change(pin("old", "removed"), pin("new", "removed"))
            + change(
                null, pin("x", "late").replace("}", ",\"expire_at\":\"2020-01-01T00:00:00Z\"}"))
            + change(pin("a", "one"), pin("a", "two"))
            + change(null, null);
    for (String dry : List.of("&dry-run=true", "")) {
      Answer answer = server.post(IMPORT + dry, changes);
      checkEnd(answer, 11, 2, 2);
      JsonNode end = last(answer);
      assertEquals(1, end.path("removed").asInt());
      assertEquals(2, end.path("unchanged").asInt());
      assertEquals(3, end.path("different").asInt());
      assertEquals(1, end.path("missing").asInt());
      assertEquals(5, end.path("requests").asInt());
    }
    Map<String, String> names = new TreeMap<>();
    exported().forEach((cid, pin) -> names.put(cid, pin.path("name").asText()));
    assertEquals(
        new TreeMap<>(
            Map.of(
                TestServer.cid("renamed"), "new",
                TestServer.cid("touched"), "mine",
                TestServer.cid("new"), "mine",
                TestServer.cid("done"), "new",
                TestServer.cid("added"), "added")),
        names);
  }

  @Test
  void importsNothingOutOfNothing() {
    checkEnd(server.post(IMPORT, ""), 0, 0, 0);
    checkEnd(server.post(IMPORT, "\n\n"), 2, 0, 0);
    checkEnd(server.post(IMPORT + "&skip=5", "{}\n"), 5, 0, 0);
    assertEquals("", server.get("/v1/export").body());
  }

  @Test
  void aSummaryHasTheFirstRefusalsAndTheEnd() {
    String list = TestServer.cid("a") + "\n" + "bafkreinothing\n".repeat(150) + TestServer.cid("b");
    List<JsonNode> lines = server.post("/v1/import?summary=true", list).lines();
    assertEquals(101, lines.size());
    assertEquals(2, lines.getFirst().at("/refused/line").asInt());
    assertEquals(150, lines.getLast().path("refused").asInt());
    assertEquals(2, lines.getLast().path("imported").asInt());
  }
}
