package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A server address, with any credentials split off from the URL so that they are never printed.
///
/// @param uri the URL without credentials
/// @param credentials such as `user:password`, or null
public record Address(URI uri, @Nullable String credentials) {

  private static final Pattern MULTIADDR =
      Pattern.compile(
          "/(?:ip4|ip6|dns|dns4|dns6)/([^/]+)/tcp/(\\d+)(/http|/https|/tls/http|/tls)?/?");

  /// Matches `localhost`, `:9094`, `pins.example.org:9094` or `[::1]:9094`, with an optional path.
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?<host>[A-Za-z0-9._-]*|\\[[0-9A-Fa-f:.]+])(:(?<port>\\d{1,5}))?(?<path>/.*)?");

  private static final String URL = "(?i)(https?)://.*";

  /// Parses a URL, `HOST:PORT`, or a multiaddress.
  ///
  /// @param port the default for an address with neither scheme nor port
  /// @throws ProblemException `invalid_host`
  public static Address typed(String text, int port) {
    String plain = text.strip().replaceFirst("/+$", "");
    Matcher multiaddr = MULTIADDR.matcher(plain);
    if (multiaddr.matches()) {
      String scheme =
          multiaddr.group(3) == null || multiaddr.group(3).equals("/http") ? "http" : "https";
      String host =
          multiaddr.group(1).contains(":") ? "[" + multiaddr.group(1) + "]" : multiaddr.group(1);
      return of(scheme + "://" + host + ":" + multiaddr.group(2));
    }
    if (plain.matches(URL)) {
      return of(plain);
    }
    String place = plain.substring(plain.lastIndexOf('@') + 1);
    Matcher bare =
        PLAIN.matcher(
            place.matches("[0-9A-Fa-f]*:[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*") ? "[" + place + "]" : place);
    if (place.isEmpty() || place.startsWith("/") || !bare.matches()) {
      throw refused(place, plain.contains("/p2p/") ? "libp2p endpoints are not supported" : "");
    }
    String host = bare.group("host").isEmpty() ? "127.0.0.1" : bare.group("host");
    String known = bare.group("port") == null ? Integer.toString(port) : bare.group("port");
    String path = bare.group("path") == null ? "" : bare.group("path");
    String credentials = plain.substring(0, plain.length() - place.length());
    return of("http://" + credentials + host + ":" + known + path);
  }

  private static ProblemException refused(String address, String why) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_HOST,
                "invalid API address " + address + (why.isEmpty() ? "" : ": " + why))
            .with("address", address)
            .with(
                NextStep.DETAIL,
                "use a form such as localhost:9094, https://pins.example.org:9094 or"
                    + " /ip4/127.0.0.1/tcp/9094"));
  }

  /// Parses a URL.
  ///
  /// @throws ProblemException `invalid_host`
  public static Address of(String url) {
    int host = url.indexOf("://") + 3;
    int path = url.indexOf('/', host);
    int at = host < 3 ? -1 : url.lastIndexOf('@', path < 0 ? url.length() : path);
    String shown = at < host ? url : url.substring(0, host) + url.substring(at + 1);
    try {
      URI uri = URI.create(shown);
      if (host >= 3 && uri.getHost() == null) {
        throw refused(shown, "");
      }
      return new Address(
          uri,
          at < host
              ? null
              : URLDecoder.decode(
                  url.substring(host, at).replace("+", "%2B"), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException _) {
      throw refused(shown, "");
    }
  }

  /// Returns the same address with the `https` scheme.
  public Address withTls() {
    return new Address(URI.create(uri.toString().replaceFirst("^http:", "https:")), credentials);
  }

  /// Returns the URL without credentials.
  @Override
  public String toString() {
    return uri.toString();
  }
}
