package dev.pinfold.feeds.caches;

import io.lettuce.core.RedisURI;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A parsed Redis URL.
///
/// @param hosts one server, some nodes of a cluster, or the Sentinels, each as `HOST[:PORT]`
/// @param service the name of the primary in Sentinel, or null without Sentinel
public record RedisAddress(
    List<String> hosts, boolean tls, int database, @Nullable String service) {
  private static final int HOSTS_MAX = 100;
  private static final int PORT_MAX = 65_535;
  private static final Pattern HOST = Pattern.compile("([\\w.-]+)(?::(\\d{1,5}))?");
  private static final Pattern URL =
      Pattern.compile("redis(s)?(-sentinel)?://([^/#]+)(?:/(\\d{1,2})?)?(?:#([\\w.-]+))?");

  /// Returns the address, or null if the URL is invalid.
  public static @Nullable RedisAddress parse(String url) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches() || (parts.group(2) == null) != (parts.group(5) == null)) {
      return null;
    }
    List<String> hosts = List.of(parts.group(3).split(",", -1));
    if (hosts.size() > HOSTS_MAX || !hosts.stream().allMatch(RedisAddress::isHost)) {
      return null;
    }
    return new RedisAddress(
        hosts,
        parts.group(1) != null,
        Integer.parseInt(Objects.requireNonNullElse(parts.group(4), "0")),
        parts.group(5));
  }

  static RedisAddress of(URI url) {
    return Objects.requireNonNull(parse(url.toString()), "invalid Redis URL");
  }

  private static boolean isHost(String text) {
    Matcher parts = HOST.matcher(text);
    return parts.matches()
        && (parts.group(2) == null || Integer.parseInt(parts.group(2)) <= PORT_MAX);
  }

  /// Returns a builder for each host.
  Stream<RedisURI.Builder> builders() {
    int usualPort = service == null ? RedisURI.DEFAULT_REDIS_PORT : RedisURI.DEFAULT_SENTINEL_PORT;
    return hosts.stream()
        .map(host -> host.split(":", -1))
        .map(
            parts ->
                RedisURI.Builder.redis(
                        parts[0], parts.length == 1 ? usualPort : Integer.parseInt(parts[1]))
                    .withSsl(tls));
  }
}
