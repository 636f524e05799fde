package dev.pinfold.node.config;

import dev.pinfold.base.ClosestName;
import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the environment variables that set a key, and detects misspelled ones.
/// Other programs may also define variables that start with `PINFOLD_`. An unknown variable within
/// a configuration section, such as `PINFOLD_CLUSTER_USERS`, is an error unless it has the form of
/// a Kubernetes service variable.
final class Variables {

  private static final int EDITS_MAX = 2;

  /// Variables of the client commands, which may also be set in a server's environment.
  private static final Set<String> CLIENT =
      Set.of(
          "PINFOLD_HOST",
          "PINFOLD_ADMIN",
          "PINFOLD_CREDENTIALS_FILE",
          "PINFOLD_TOKEN_FILE",
          "PINFOLD_CA",
          "PINFOLD_PLAINTEXT",
          "PINFOLD_PROFILE",
          "PINFOLD_PROFILES");

  private static final Pattern KUBERNETES =
      Pattern.compile(
          "PINFOLD_(.+_)?(SERVICE_(HOST|PORT(_.+)?)"
              + "|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

  private Variables() {}

  /// The variables that set a key.
  static List<String> found(Map<String, String> environment) {
    return Stream.concat(
            Settings.VARIABLES.stream().filter(environment::containsKey),
            environment.keySet().stream()
                .filter(name -> FeedSettings.nameInVariable(name).isPresent())
                .sorted())
        .toList();
  }

  static List<ConfigMistake> mistakes(Map<String, String> environment) {
    List<ConfigMistake> mistakes = new ArrayList<>();
    new TreeMap<>(environment)
        .forEach(
            (name, value) -> {
              String plain = name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]+", "_");
              boolean foreign =
                  !Setting.isVariable(plain)
                      || Settings.VARIABLES.contains(name)
                      || FeedSettings.nameInVariable(name).isPresent()
                      || CLIENT.contains(name)
                      || isOfKubernetes(name, value);
              String meant = foreign ? null : closest(plain);
              if (meant != null || (!foreign && isInGroup(plain))) {
                mistakes.add(ConfigMistake.unknownKey(name, meant, "environment"));
              }
            });
    return mistakes;
  }

  private static boolean isOfKubernetes(String name, String value) {
    return KUBERNETES.matcher(name).matches() || (name.endsWith("_PORT") && value.contains("://"));
  }

  /// Suggests the intended variable: one with a missing API name inserted, or else one with a
  /// similar spelling.
  private static @Nullable String closest(String plain) {
    for (EndpointSettings endpoint : Settings.ENDPOINTS) {
      String whole = plain.replaceFirst("_", "_" + endpoint.api().toUpperCase(Locale.ROOT) + "_");
      if (Settings.VARIABLES.contains(whole)) {
        return whole;
      }
    }
    return ClosestName.of(plain, Settings.VARIABLES, EDITS_MAX);
  }

  private static boolean isInGroup(String plain) {
    return Stream.concat(Settings.SECTIONS.keySet().stream(), Stream.of("feeds"))
        .map(Setting::variable)
        .anyMatch(group -> plain.equals(group) || plain.startsWith(group + "_"));
  }
}
