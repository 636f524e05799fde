package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {

  @TempDir Path directory;

  @Test
  void itKeepsAnHourAndADayWhateverTheClockDoes() {
    try (Stage stage = new Stage(directory)) {
      History history = new History(stage.store, stage.services.writer(), stage.clock);
      stage.alive("a");
      Owner alice = stage.owners.ensure("alice");
      for (int n = 0; n < 4; n++) {
        stage.want(alice, Stage.cid(n), PinSpec.DEFAULT);
      }
      history.step();
      stage.tell(Stage.cid(0), "a", Command.Observation.PINNED);
      stage.tell(Stage.cid(1), "a", Command.Observation.FAILED);
      stage.clock.advance(Duration.ofSeconds(2));
      assertEquals(0.5, history.pinnedPerSecond());
      assertEquals(
          List.of(
              new History.Sample(Stage.START, 4, 4, 0, 0),
              new History.Sample(stage.clock.instant(), 4, 2, 1, 1)),
          history.of(History.Span.HOUR));

      for (int step = 0; step < 4_000; step++) {
        stage.clock.advance(Duration.ofSeconds(30));
        history.step();
      }
      assertEquals(0, history.pinnedPerSecond());
      assertEquals(121, history.of(History.Span.HOUR).size());
      assertEquals(145, history.of(History.Span.DAY).size());
      stage.clock.advance(Duration.ofMinutes(-30));
      history.step();
      assertEquals(61, history.of(History.Span.HOUR).size());
    }
  }
}
