package dev.pinfold.http.form;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ArrivalTest {
  private static final int LENGTH = 4 * Arrival.STEP_BYTES;

  private static InputStream follow(Arrival arrival) {
    return arrival.follow(new ByteArrayInputStream(new byte[LENGTH]));
  }

  @Test
  void follow_bytesArriveInPieces_readsAllOfThem() throws Exception {
    Arrival arrival = new Arrival();
    FutureTask<byte[]> read = new FutureTask<>(follow(arrival)::readAllBytes);
    Thread.ofVirtual().start(read);
    for (int length = 0; length < LENGTH; length += 1_000) {
      arrival.advance(length);
    }
    assertFalse(read.isDone());

    arrival.complete();
    assertEquals(LENGTH, read.get().length);
    assertFalse(arrival.abandon());
  }

  @Test
  void follow_clientPauses_failsAfterTheBytesThatArrived() throws IOException {
    Arrival arrival = new Arrival(Duration.ofMillis(10));
    InputStream in = follow(arrival);
    arrival.advance(100);
    assertEquals(100, in.read(new byte[LENGTH]));
    assertThrows(IOException.class, in::read);

    arrival.complete();
    assertTrue(arrival.isAbandoned());
    assertThrows(IOException.class, arrival::awaitEnd);
  }

  @Test
  void advance_fileHasShrunk_failsTheReader() {
    Arrival arrival = new Arrival();
    arrival.advance(100);
    arrival.advance(99);
    assertThrows(IOException.class, follow(arrival)::read);
  }
}
