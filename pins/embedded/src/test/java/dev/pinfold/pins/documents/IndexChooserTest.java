package dev.pinfold.pins.documents;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.ReadView;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the documents that a list has to read.
class IndexChooserTest {
  private static final int OWNER = 1;
  private static final int RARE = 7;

  private static Submission want(int n) {
    Instant created = Instant.parse("2026-01-01T00:00:00Z").plusMillis(n);
    PinSpec spec =
        new PinSpec.Builder()
            .replication(-1, -1)
            .name(n == RARE ? "rare" : "common")
            .metadata(Map.of("app", "web", "number", String.valueOf(n)))
            .priority(n == RARE ? Priority.HIGH : Priority.LOW)
            .build();
    Cid cid =
        Cid.v1(
            Cid.RAW, Multihash.of(Multihash.SHA2_256, ByteBuffer.allocate(32).putInt(n).array()));
    RequestId id = RequestId.of(created.toEpochMilli(), OWNER, n);
    return Submission.of(
        new Command.Want(
            cid, id, true, spec, created, Allocator.fixed(List.of("a"), List.of("a")), null));
  }

  private static RequestQuery.NameMatch named(String name) {
    return new RequestQuery.NameMatch(name, RequestQuery.NameMatch.Kind.WHOLE, false);
  }

  @Test
  void open_oneRareCondition_yieldsOnlyItsRequest(@TempDir Path directory) {
    try (Database database = Database.open(directory);
        DocumentPinStore store =
            new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC())) {
      store
          .apply(IntStream.range(0, 300).mapToObj(IndexChooserTest::want).toList())
          .forEach(Outcome::orThrow);
      RequestQuery common =
          RequestQuery.of(OWNER).withMetadata(Map.of("app", "web")).withName(named("common"));
      for (RequestQuery query :
          List.of(
              common.withName(named("rare")),
              common.withName(named("rare")).withStatuses(Set.of(PinStatus.QUEUED)),
              common.withName(null).withPriorities(Set.of(Priority.HIGH)),
              common.withMetadata(Map.of("number", "8")).withPriorities(Set.of(Priority.LOW)))) {
        try (ReadView view = database.readView();
            NewestFirstCursor cursor = IndexChooser.open(view, query, null)) {
          assertEquals(
              1,
              Stream.generate(cursor::next).takeWhile(Objects::nonNull).count(),
              query::toString);
        }
      }
    }
  }
}
