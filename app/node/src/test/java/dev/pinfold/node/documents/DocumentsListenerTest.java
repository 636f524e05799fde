package dev.pinfold.node.documents;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.pins.service.Token;
import java.net.InetAddress;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentsListenerTest {

  @ParameterizedTest
  @CsvSource({
    "alice, , true", "alice, read, true", "alice, none, false", "alice, audit, false",
    ", read, true", ", administer, true", ", , false", ", audit, false",
    ", peer, false", ", join, false", "alice, peer, false"
  })
  void aTokenNeedsARightThatIsKnown(
      @Nullable String owner, @Nullable String right, boolean isLetIn) {
    Token token = new Token("0".repeat(64), owner, "label", right, Instant.EPOCH, null);
    assertEquals(
        isLetIn, DocumentsListener.account(token, InetAddress.getLoopbackAddress()) != null);
  }
}
