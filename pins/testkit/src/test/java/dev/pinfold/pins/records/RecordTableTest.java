package dev.pinfold.pins.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.testkit.MemoryRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordTableTest {

  private static final String CID = "bafkqaaa";

  private record Scalars(
      Instant startedAt, Duration timeout, Cid cid, RequestId request, PinMode mode) {}

  private record Part(int size) {}

  private record Whole(
      String name,
      @Nullable String note,
      Instant time,
      @Nullable Instant end,
      boolean open,
      @Nullable Part main,
      List<Part> parts,
      Map<String, Part> named) {

    @SuppressWarnings({
      "UnusedMethod",
      "EffectivelyPrivate"
    }) // Jackson must not take it for a field.
    public boolean isEmpty() {
      return parts.isEmpty();
    }
  }

  private static final RecordTable<Scalars> SCALARS =
      RecordTable.of(RecordKind.SELFTEST, Scalars.class);
  private static final RecordTable<Whole> WHOLES = RecordTable.of(RecordKind.SELFTEST, Whole.class);
  private static final RecordTable<Part> PARTS = RecordTable.of(RecordKind.SELFTEST, Part.class);

  private final Registry registry = new MemoryRegistry();

  private void store(String json) {
    registry.put("selftest", "a", json.replace('\'', '"').getBytes(UTF_8));
  }

  private String stored() {
    return new String(Objects.requireNonNull(registry.get("selftest", "a")), UTF_8)
        .replace('"', '\'');
  }

  @Test
  void mapsScalars() {
    RequestId request = RequestId.of(1, 2, 3);
    Scalars scalars =
        new Scalars(
            Instant.ofEpochMilli(5),
            Duration.ofSeconds(2),
            Cid.parse(CID),
            request,
            PinMode.DIRECT);
    SCALARS.put(registry, "a", scalars);

    assertEquals(
        "{'started_at':5,'timeout':2000,'cid':'%s','request':'%s','mode':'direct'}"
            .formatted(CID, request),
        stored());
    assertEquals(scalars, SCALARS.get(registry, "a"));
  }

  @Test
  void readsAbsentFieldsAsNullOrEmpty_andOmitsNulls() {
    store("{}");
    Whole empty = new Whole("", null, Instant.EPOCH, null, false, null, List.of(), Map.of());

    assertEquals(empty, WHOLES.get(registry, "a"));
    WHOLES.put(registry, "a", empty);
    assertEquals("{'name':'','time':0,'open':false,'parts':[],'named':{}}", stored());
  }

  @Test
  void rejectsARecordWithoutARequiredField() {
    store("{'mode':'direct'}");

    var e = assertThrows(ProblemException.class, () -> SCALARS.get(registry, "a"));
    assertEquals("invalid_record", e.problem().code());
    assertTrue(e.getCause().toString().contains("\"cid\""), e.getCause().toString());
  }

  @Test
  void updateKeepsUnknownFieldsAtEveryDepth_andRemovesKnownOnes() {
    store(
        "{'x':[1],'note':'n','main':{'size':1,'x':2},'parts':[{'size':1,'x':3},{'size':2,'x':4}],"
            + "'named':{'kept':{'size':1,'x':5},'removed':{'size':1,'x':6}}}");

    WHOLES.update(
        registry,
        "a",
        _ ->
            new Whole(
                "b",
                null,
                Instant.EPOCH,
                null,
                true,
                new Part(7),
                List.of(new Part(2)),
                Map.of("kept", new Part(8))));

    assertEquals(
        "{'name':'b','time':0,'open':true,'main':{'size':7,'x':2},'parts':[{'size':2,'x':4}],"
            + "'named':{'kept':{'size':8,'x':5}},'x':[1]}",
        stored());
  }

  @Test
  void updateCreatesAndRemoves() {
    assertEquals(new Part(1), PARTS.update(registry, "a", _ -> new Part(1)));
    assertEquals("{'size':1}", stored());
    assertNull(PARTS.update(registry, "a", _ -> null));
    assertNull(PARTS.get(registry, "a"));
  }

  @Test
  void editStartsFromTheDefault_andDeletesIt() {
    RecordTable<Part> parts = PARTS.withDefault(new Part(5));

    assertEquals(new Part(0), PARTS.getOrDefault(registry, "a"));
    assertEquals(new Part(6), parts.edit(registry, "a", old -> new Part(old.size() + 1)));
    assertEquals(new Part(6), parts.putIfAbsent(registry, "a", new Part(7)));
    assertEquals(new Part(5), parts.edit(registry, "a", old -> new Part(old.size() - 1)));
    assertNull(parts.get(registry, "a"));
  }

  @Test
  void visitsAllRecordsWithAPrefix() {
    for (String id : List.of("a", "b", "c")) {
      PARTS.put(registry, id, new Part(0));
    }
    for (int i = 0; i < Registry.PAGE; i++) {
      PARTS.put(registry, "b" + i, new Part(i));
    }
    List<String> ids = new ArrayList<>();

    PARTS.forEach(registry, "b", (id, _) -> ids.add(id));

    assertEquals(Registry.PAGE + 1, ids.size());
    assertEquals(List.of("b", "b999"), List.of(ids.getFirst(), ids.getLast()));
  }
}
