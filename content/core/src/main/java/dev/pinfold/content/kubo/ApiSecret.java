package dev.pinfold.content.kubo;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// Converts an `AuthSecret` from Kubo's `API.Authorizations` into an HTTP header.
public final class ApiSecret {

  private static final String BASIC = "basic:";
  private static final String BEARER = "bearer:";

  private ApiSecret() {}

  /// Returns the `Authorization` header value that Kubo expects for a secret.
  ///
  /// @param secret `bearer:TOKEN`, `basic:USER:PASSWORD`, `basic:BASE64`, or a bare token
  /// @throws ProblemException `invalid_authorization`; the message does not contain the secret
  public static String header(String secret) {
    boolean plain = !secret.isBlank() && secret.chars().noneMatch(c -> c < ' ' || c == 0x7f);
    if (plain && secret.startsWith(BASIC)) {
      String value = secret.substring(BASIC.length());
      return "Basic "
          + (value.contains(":")
              ? Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))
              : value);
    }
    if (plain && secret.startsWith(BEARER)) {
      return "Bearer " + secret.substring(BEARER.length());
    }
    if (plain && !secret.contains(":")) {
      return "Bearer " + secret;
    }
    throw new ProblemException(
        Problem.of(
            Kind.INVALID,
            ErrorCodes.INVALID_AUTHORIZATION,
            "The IPFS authorization has an invalid format. Use the AuthSecret from Kubo's"
                + " API.Authorizations on a single line: bearer:TOKEN or basic:USER:PASSWORD."));
  }
}
