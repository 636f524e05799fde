package dev.pinfold.node.config.value;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SizeText;
import dev.pinfold.base.access.Network;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.pins.service.Peer;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Factories for the value types of configuration keys.
public final class ValueTypes {

  private static final int TEXT_MAX = 4_096;
  private static final int ITEMS_MAX = 1_000;
  private static final Pattern OWNER = Pattern.compile("[A-Za-z0-9._@-]{1,64}");
  private static final Pattern SHARD = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");
  private static final Pattern TAG = Pattern.compile("\\S{1,255}");
  private static final Pattern HTTP_TOKEN = Pattern.compile("[A-Za-z0-9_-]{1,128}");
  private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9_]([A-Za-z0-9._-]{0,252})");
  private static final Pattern ORIGIN = Pattern.compile("\\*|[a-z][a-z0-9+.-]*://[^/\\s]+");

  private ValueTypes() {}

  /// A type parsed from a single string.
  private record Scalar<T>(
      BiFunction<String, Path, @Nullable T> parser, String name, String allowed)
      implements ValueType<T> {

    @Override
    public T read(ConfigValue value, Path base) {
      if (value instanceof ConfigValue.Text(String text, _) && text.length() <= TEXT_MAX) {
        T parsed = parser.apply(text, base);
        if (parsed != null) {
          return parsed;
        }
      }
      throw new UnsuitableValueException(
          value instanceof ConfigValue.Nothing
              ? "must not be empty"
              : value.shown() + " is not " + name);
    }
  }

  public static <T> ValueType<T> scalar(
      String name, String allowed, BiFunction<String, Path, @Nullable T> parser) {
    return new Scalar<>(parser, name, allowed);
  }

  /// A string that matches a pattern.
  public static ValueType<String> matching(Pattern pattern, String name, String allowed) {
    return scalar(name, allowed, (text, _) -> pattern.matcher(text).matches() ? text : null);
  }

  /// The name of an owner.
  public static ValueType<String> owner() {
    return matching(OWNER, "a valid owner name", "1 to 64 letters, digits, '.', '_', '-' or '@'");
  }

  /// The name of a shard in the volumes file.
  public static ValueType<String> shard() {
    return matching(SHARD, "a valid shard name", "up to 63 of a-z, 0-9, '_' and '-'");
  }

  /// The name of a peer tag, such as `tag:region` or `region`.
  public static ValueType<String> peerId() {
    return scalar("a peer ID", Peer.IDS, (text, _) -> Peer.isId(text) ? text : null);
  }

  public static ValueType<String> httpToken() {
    return matching(HTTP_TOKEN, "a method or header name", "letters, digits, '-' and '_'");
  }

  public static ValueType<String> tag() {
    return matching(TAG, "a valid name", "1 to 255 characters without spaces");
  }

  /// An origin of web pages or browser extensions, in lower case as browsers send it.
  public static ValueType<String> origin() {
    return scalar(
        "an origin",
        "\"*\", or such as https://example.org",
        (text, _) -> {
          String origin = text.toLowerCase(Locale.ROOT);
          return ORIGIN.matcher(origin).matches() ? origin : null;
        });
  }

  /// A host name, converted to lower case.
  public static ValueType<String> peer() {
    return matching(Pattern.compile("\\P{Cntrl}{1,255}"), "a peer", "a peer's ID or name");
  }

  public static ValueType<String> hostName() {
    return scalar(
        "a host name",
        "such as pins.example.org",
        (text, _) -> HOST_NAME.matcher(text).matches() ? text.toLowerCase(Locale.ROOT) : null);
  }

  /// The multiaddr of a peer, with its id.
  public static ValueType<String> peerAddress() {
    return problematic(
        "a peer multiaddr",
        "such as /dns4/ipfs.example.org/tcp/4001/p2p/PEER_ID",
        text -> {
          Multiaddr address = Multiaddr.parse(text);
          return address.hasPeerId() ? address.toString() : null;
        });
  }

  /// A boolean.
  public static ValueType<Boolean> flag() {
    return scalar(
        "true or false",
        "true, false",
        (text, _) ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true" -> Boolean.TRUE;
              case "false" -> Boolean.FALSE;
              default -> null;
            });
  }

  /// A whole number.
  public static ValueType<Long> number(long min, long max) {
    String range = min + " to " + max;
    return scalar(
        "a whole number from " + range,
        range,
        (text, _) -> {
          if (!text.matches("-?\\d{1,18}")) {
            return null;
          }
          long number = Long.parseLong(text);
          return number < min || number > max ? null : number;
        });
  }

  /// A fraction from 0 to 1.
  public static ValueType<Double> share() {
    return scalar(
        "a number from 0 to 1",
        "0 to 1",
        (text, _) -> {
          if (!text.matches("\\d{1,9}(\\.\\d{1,9})?")) {
            return null;
          }
          double share = Double.parseDouble(text);
          return share > 1 ? null : share;
        });
  }

  /// A type whose parser throws a [ProblemException] for invalid input.
  public static <T> ValueType<T> problematic(
      String name, String allowed, Function<String, @Nullable T> parser) {
    return scalar(
        name,
        allowed,
        (text, _) -> {
          try {
            return parser.apply(text);
          } catch (ProblemException _) {
            return null;
          }
        });
  }

  /// A number of bytes.
  public static ValueType<Long> size(long min, long max) {
    String range = SizeText.print(min) + " to " + SizeText.print(max);
    return scalar(
        "a size from " + range,
        range,
        (text, _) -> {
          long bytes = SizeText.parse(text);
          return bytes < min || bytes > max ? null : bytes;
        });
  }

  /// A duration.
  public static ValueType<Duration> duration(Duration min, Duration max) {
    String range = DurationText.print(min) + " to " + DurationText.print(max);
    return scalar(
        "a duration from " + range,
        range,
        (text, _) -> {
          Duration duration = DurationText.parse(text);
          return duration == null || duration.compareTo(min) < 0 || duration.compareTo(max) > 0
              ? null
              : duration;
        });
  }

  /// A listen address.
  public static ValueType<ListenAddress> address() {
    return scalar(
        "an address with a port",
        "HOST:PORT, \"[IPV6]:PORT\" or /ip4/HOST/tcp/PORT, with a port up to 65535",
        (text, _) -> ListenAddress.parse(text));
  }

  /// One of the constants of an enum, by its name in lower case.
  public static <E extends Enum<E>> ValueType<E> choice(Class<E> type) {
    List<String> words =
        Arrays.stream(type.getEnumConstants())
            .map(constant -> constant.name().toLowerCase(Locale.ROOT))
            .toList();
    String allowed = String.join(", ", words);
    return scalar(
        "one of " + allowed,
        allowed,
        (text, _) -> {
          int place = words.indexOf(text.toLowerCase(Locale.ROOT));
          return place < 0 ? null : type.getEnumConstants()[place];
        });
  }

  /// An HTTP or HTTPS URL.
  public static ValueType<URI> httpUri() {
    return scalar(
        "an HTTP URL", "http://HOST:PORT, https://HOST:PORT", (text, _) -> parseHttpUri(text));
  }

  /// The address of an HTTP service, or a Unix socket in Kubo's notation.
  public static ValueType<URI> httpUriOrSocket() {
    return scalar(
        "an HTTP URL or a Unix socket",
        "http://HOST:PORT, https://HOST:PORT, /unix/PATH",
        (text, _) -> text.matches("/unix/[^/].*") ? parseSocket(text) : parseHttpUri(text));
  }

  private static @Nullable URI parseSocket(String text) {
    try {
      return new URI(null, null, text, null);
    } catch (URISyntaxException _) {
      return null;
    }
  }

  private static @Nullable URI parseHttpUri(String text) {
    try {
      URI uri = new URI(text);
      boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
      boolean plain = uri.getQuery() == null && uri.getFragment() == null;
      return http && plain && uri.getHost() != null && uri.getPort() <= 65_535 ? uri : null;
    } catch (URISyntaxException _) {
      return null;
    }
  }

  /// A file system path, which need not exist.
  public static ValueType<Network> network() {
    return scalar(
        "a network",
        "an IP address or a range such as 10.1.0.0/16",
        (text, _) -> parseNetwork(text));
  }

  private static @Nullable Network parseNetwork(String text) {
    try {
      return Network.parse(text);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  public static ValueType<Path> path() {
    return scalar("a path", "a path", ValueTypes::resolve);
  }

  public static @Nullable Path resolve(String text, Path base) {
    try {
      return text.isEmpty() ? null : base.resolve(text).normalize();
    } catch (InvalidPathException _) {
      if (text.chars().anyMatch(c -> c > '~')) {
        throw new UnsuitableValueException(
            "\""
                + text
                + "\" contains characters that the current locale cannot encode; set LC_ALL=C.UTF-8");
      }
      return null;
    }
  }

  /// A file that can be read.
  public static ValueType<Path> file() {
    return file("a readable file");
  }

  /// Like [#file()], with a description of the file for error messages.
  public static ValueType<Path> file(String allowed) {
    ValueType<Path> path = path();
    return new ValueType<>() {
      @Override
      public Path read(ConfigValue value, Path base) {
        Path file = path.read(value, base);
        if (!Files.exists(file)) {
          throw new UnsuitableValueException("file not found: " + file);
        }
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
          throw new UnsuitableValueException(file + " is not a readable file");
        }
        return file;
      }

      @Override
      public String allowed() {
        return allowed;
      }
    };
  }

  /// Makes a type nullable.
  public static <T> ValueType<@Nullable T> optional(ValueType<T> type) {
    return new ValueType<>() {
      @Override
      public @Nullable T read(ConfigValue value, Path base) {
        return value instanceof ConfigValue.Nothing ? null : type.read(value, base);
      }

      @Override
      public String allowed() {
        return "null, or " + type.allowed();
      }

      @Override
      public boolean structured() {
        return type.structured();
      }
    };
  }

  /// Makes a type nullable, but only by an explicit `null`. An empty value may come from an unset
  /// variable and must not disable a protection.
  public static <T> ValueType<@Nullable T> protecting(ValueType<T> type) {
    ValueType<@Nullable T> optional = optional(type);
    return new ValueType<>() {
      @Override
      public @Nullable T read(ConfigValue value, Path base) {
        if (value instanceof ConfigValue.Nothing nothing && !nothing.explicit()) {
          throw new UnsuitableValueException("must not be empty");
        }
        return optional.read(value, base);
      }

      @Override
      public String allowed() {
        return optional.allowed();
      }

      @Override
      public boolean structured() {
        return optional.structured();
      }
    };
  }

  /// A list. A comma-separated string is also accepted, for use in environment variables.
  public static <T> ValueType<List<T>> list(ValueType<T> item) {
    return new ValueType<>() {
      @Override
      public List<T> read(ConfigValue value, Path base) {
        List<ConfigValue> items =
            switch (value) {
              case ConfigValue.Items list -> list.items();
              case ConfigValue.Text(String text, int line) -> split(text, line);
              case ConfigValue.Nothing _, ConfigValue.Members _ ->
                  throw new UnsuitableValueException(value.shown() + " is not a list");
            };
        if (items.size() > ITEMS_MAX) {
          throw new UnsuitableValueException("the list has more than " + ITEMS_MAX + " items");
        }
        return items.stream().map(one -> item.read(one, base)).toList();
      }

      @Override
      public String allowed() {
        return "a list; each item: " + item.allowed();
      }

      @Override
      public boolean structured() {
        return true;
      }
    };
  }

  private static List<ConfigValue> split(String text, int line) {
    List<ConfigValue> items = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      items.add(new ConfigValue.Text(part.strip(), line));
    }
    return items;
  }
}
