package dev.pinfold.http;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.transport.Transport;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Protects an API against cross-site request forgery and DNS rebinding when it relies on ambient
/// authority: being reachable on this machine, or a basic authentication password that the browser
/// remembers.
/// A page from another origin may do what [Cors] allows, or everything if its origin is listed
/// explicitly or is on this machine. Navigation by link is always allowed. Without authentication
/// the `Host` header is checked too, because an attacker can point their own name at this machine
/// and so become same-origin.
/// Non-browser clients send none of the relevant headers except `Host`.
/// @param cors the allowed origins
/// @param names the accepted lower-case host names besides IP addresses and `localhost`; null for
///     all
record PageRules(Cors cors, @Nullable Set<String> names) {

  private static final Pattern PORT = Pattern.compile(":\\d*$");
  private static final Pattern ADDRESS = Pattern.compile("\\[.*]|\\d+(\\.\\d+){3}");
  private static final Pattern OF_THIS_MACHINE =
      Pattern.compile("\\[::1]|127(\\.\\d+){3}|(.*\\.)?localhost");

  /// Returns the failure if the request must be rejected, otherwise null.
  /// @param open whether authentication is disabled
  @Nullable Failure refusal(Transport transport, boolean open) {
    String host = lower(transport.header("Host"));
    if (!open && !isBasic(transport.header("Authorization"))) {
      return null;
    }
    if (open && !host.isEmpty() && !leadsHere(PORT.matcher(host).replaceFirst(""))) {
      return Failure.of(
              403,
              ErrorCodes.UNKNOWN_HOST,
              "This host name is not allowed, because the API has no authentication. Add the"
                  + " name to host-names.")
          .with("host", host);
    }
    String origin = lower(transport.header("Origin"));
    if (isForeign(transport, origin, host) && !cors.lets(origin, transport.method())) {
      return Failure.of(403, ErrorCodes.FOREIGN_PAGE, "This cross-origin request is not allowed.")
          .with("origin", origin);
    }
    return null;
  }

  private static String lower(@Nullable String header) {
    return header == null ? "" : header.toLowerCase(Locale.ROOT);
  }

  private static boolean isBasic(@Nullable String authorization) {
    return lower(authorization).startsWith("basic ");
  }

  private boolean leadsHere(String name) {
    return names == null
        || names.contains(name)
        || ADDRESS.matcher(name).matches()
        || OF_THIS_MACHINE.matcher(name).matches();
  }

  private static boolean isForeign(Transport transport, String origin, String host) {
    if (origin.isEmpty()) {
      // Embedded resources such as images are requested without an Origin header.
      return lower(transport.header("Sec-Fetch-Site")).equals("cross-site")
          && !lower(transport.header("Sec-Fetch-Mode")).equals("navigate");
    }
    String authority = origin.substring(origin.indexOf("://") < 0 ? 0 : origin.indexOf("://") + 3);
    return !authority.equals(withoutUsualPort(origin, host))
        && !OF_THIS_MACHINE.matcher(PORT.matcher(authority).replaceFirst("")).matches();
  }

  /// Browsers omit the default port from an origin, but some clients include it in `Host`.
  private static String withoutUsualPort(String origin, String host) {
    String port = origin.startsWith("https:") ? ":443" : ":80";
    return host.endsWith(port) ? host.substring(0, host.length() - port.length()) : host;
  }
}
