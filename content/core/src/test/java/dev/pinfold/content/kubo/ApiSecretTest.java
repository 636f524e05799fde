package dev.pinfold.content.kubo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ApiSecretTest {

  @ParameterizedTest
  @CsvSource({
    "bearer:t0ken, Bearer t0ken",
    "bearer:with:colon, Bearer with:colon",
    "t0ken, Bearer t0ken",
    "basic:alice:password123, Basic YWxpY2U6cGFzc3dvcmQxMjM=",
    "basic:YWxpY2U6cGFzc3dvcmQxMjM=, Basic YWxpY2U6cGFzc3dvcmQxMjM="
  })
  void headerIsWhatKuboMakesOfTheSecret(String secret, String header) {
    assertEquals(header, ApiSecret.header(secret));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "digest:s3cret", "bearer:s3cret\nX-Other: 1"})
  void whatKuboDoesNotKnowIsRefusedAndNotRepeated(String secret) {
    ProblemException refused = assertThrows(ProblemException.class, () -> ApiSecret.header(secret));
    assertEquals("invalid_authorization", refused.problem().code());
    assertFalse(refused.getMessage().contains("s3cret"), refused.getMessage());
  }
}
