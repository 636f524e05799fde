package dev.pinfold.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TargetTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/..",
        "/./a",
        "/%2e%2E/a",
        "/.%2e",
        "/..%2fa",
        "/a%2F..%2F..",
        "%2f..%2fa",
        "/%",
        "/%zz"
      })
  void ofPath_dotSegmentOrInvalidEncoding_isRejected(String below) {
    assertEquals(
        400, assertThrows(Rejection.class, () -> Target.ofPath("/ipfs/bafkqaaa" + below)).status);
  }

  @Test
  void ofPath_unusualNames_areDecodedOnceAndForwardedEncoded() {
    Target target = Target.ofPath("/ipfs/bafkqaaa/%252e%252e//a+b/é \r\n/...");
    assertEquals(List.of("%2e%2e", "a+b", "é \r\n", "..."), target.segments());
    assertEquals("/%252e%252e//a+b/%C3%A9%20%0D%0A/...", target.path());
  }
}
