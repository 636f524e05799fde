package dev.pinfold.pins.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionsTest {

  private static final String HASH = Tokens.hash("of the configuration");
  private static final byte[] TOKEN = HexFormat.of().parseHex(HASH);

  @TempDir Path directory;

  private static Sessions on(Stage stage) {
    return new Sessions(stage.registry, stage.owners.tokens(), stage.clock, new SecureRandom());
  }

  @Test
  void oneHoldsOnEveryServerUntilItsTimeIsOver() {
    try (Stage stage = new Stage(directory)) {
      Sessions other = on(stage);
      String secret = on(stage).begin(TOKEN);
      String stored =
          new String(stage.registry.list("sessions", "", 1).firstEntry().getValue(), UTF_8);
      assertFalse(stored.contains(HASH) || stored.contains(secret.substring(100)), stored);
      stage.clock.advance(Sessions.LENGTH.minusSeconds(1));
      other.forget();
      assertArrayEquals(TOKEN, other.token(secret));
      assertNull(other.token("configured." + "0".repeat(128)));
      assertNull(other.token(""));
      stage.clock.advance(Duration.ofSeconds(1));
      assertNull(other.token(secret));
      stage.clock.advance(Duration.ofHours(1));
      other.forget();
      assertEquals(Map.of(), stage.registry.list("sessions", "", 1));
    }
  }

  @Test
  void oneTooManyEndsTheOldest() {
    try (Stage stage = new Stage(directory)) {
      Sessions sessions = on(stage);
      List<String> secrets =
          Stream.generate(() -> sessions.begin(TOKEN)).limit(Sessions.SESSIONS_MAX + 1).toList();
      assertNull(sessions.token(secrets.getFirst()));
      assertArrayEquals(TOKEN, sessions.token(secrets.get(1)));
    }
  }
}
