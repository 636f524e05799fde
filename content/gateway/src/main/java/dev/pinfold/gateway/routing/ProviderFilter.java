package dev.pinfold.gateway.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parameters `filter-addrs` and `filter-protocols` of a routing request.
///
/// @param addresses multiaddress protocols; those that start with `!` are excluded
/// @param protocols transfer protocols
record ProviderFilter(Set<String> addresses, Set<String> protocols) {
  /// @throws IllegalArgumentException if the percent-encoding is invalid
  static ProviderFilter parse(@Nullable String rawQuery) {
    String query = rawQuery == null ? "" : rawQuery;
    return new ProviderFilter(values(query, "filter-addrs="), values(query, "filter-protocols="));
  }

  private static Set<String> values(String query, String prefix) {
    return Stream.of(query.split("&", -1))
        .filter(parameter -> parameter.startsWith(prefix))
        .map(parameter -> URLDecoder.decode(parameter.substring(prefix.length()), UTF_8))
        .flatMap(value -> Stream.of(value.toLowerCase(Locale.ROOT).split(",", -1)))
        .filter(value -> !value.isEmpty())
        .collect(Collectors.toSet());
  }

  /// Returns a provider with only its matching addresses, or null if it does not match.
  @Nullable Provider apply(Provider provider) {
    if (!protocols.isEmpty() && !protocols.contains(provider.protocol())) {
      return null;
    }
    if (addresses.isEmpty() || (provider.addresses().isEmpty() && addresses.contains("unknown"))) {
      return provider;
    }
    boolean onlyExcludes = addresses.stream().allMatch(name -> name.startsWith("!"));
    List<String> matching =
        provider.addresses().stream()
            .filter(address -> !matches(address, "!") && (onlyExcludes || matches(address, "")))
            .toList();
    return matching.isEmpty() ? null : new Provider(provider.id(), matching, provider.protocol());
  }

  private boolean matches(String address, String prefix) {
    return Stream.of(address.split("/", -1))
        .skip(1)
        .anyMatch(part -> addresses.contains(prefix + part));
  }
}
