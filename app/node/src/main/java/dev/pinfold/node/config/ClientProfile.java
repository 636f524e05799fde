package dev.pinfold.node.config;

import dev.pinfold.base.ClosestName;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.ConfigValue;
import dev.pinfold.node.config.value.YamlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A named set of server addresses and credentials for the client commands.
///
/// ```yaml
/// default:
///   host: https://pins.example.org:9094
///   admin: https://pins.example.org:9096
///   token-file: admin.token
///   ca: authority.pem
/// ```
///
/// @param host the URL of the IPFS Cluster API
/// @param admin the URL of the admin API
/// @param credentialsFile a file with `USER:PASSWORD` for the IPFS Cluster API
/// @param tokenFile a file with a token for the admin API
/// @param ca a PEM file with the CA certificates to trust
public record ClientProfile(
    @Nullable String host,
    @Nullable String admin,
    @Nullable Path credentialsFile,
    @Nullable Path tokenFile,
    @Nullable Path ca) {

  private static final List<String> KEYS =
      List.of("host", "admin", "credentials-file", "token-file", "ca");

  /// Returns the path of the user's profiles file. `PINFOLD_PROFILES` overrides the default.
  public static Path file(Map<String, String> environment) {
    String named = environment.getOrDefault("PINFOLD_PROFILES", "");
    return named.isEmpty() ? folder(environment).resolve("profiles.yaml") : Path.of(named);
  }

  /// Returns Pinfold's directory in the user's configuration directory.
  static Path folder(Map<String, String> environment) {
    // The XDG Base Directory Specification says to ignore relative paths.
    String configuration = environment.getOrDefault("XDG_CONFIG_HOME", "");
    Path home = Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", "")));
    Path folder = configuration.startsWith("/") ? Path.of(configuration) : home.resolve(".config");
    return folder.resolve("pinfold");
  }

  /// Reads a profiles file. Returns an empty map if the file does not exist.
  ///
  /// @throws ProblemException `invalid_configuration` with all errors, or
  ///   `configuration_unreadable`
  public static Map<String, ClientProfile> read(Path file) {
    if (!Files.exists(file)) {
      return Map.of();
    }
    List<ConfigMistake> mistakes = new ArrayList<>();
    Map<String, ClientProfile> profiles = new LinkedHashMap<>();
    try {
      ConfigValue all = YamlText.parse(TextFile.read(file));
      if (all instanceof ConfigValue.Members members) {
        members
            .members()
            .forEach((name, value) -> profiles.put(name, read(name, value, file, mistakes)));
      } else if (!(all instanceof ConfigValue.Nothing)) {
        mistakes.add(
            mistake(
                "", all, "is not a map of profiles", "profile names, each with its keys", file));
      }
    } catch (YamlText.SyntaxException e) {
      mistakes.add(
          new ConfigMistake("", String.valueOf(e.getMessage()), "", place(file, e.line())));
    } catch (IOException e) {
      throw NodeConfig.unreadable(file, String.valueOf(e.getMessage()), e);
    }
    if (!mistakes.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_CONFIGURATION,
                  "The profiles file is invalid.")
              .with(NodeConfig.MISTAKES, mistakes));
    }
    return Collections.unmodifiableMap(profiles);
  }

  private static ClientProfile read(
      String name, ConfigValue value, Path file, List<ConfigMistake> mistakes) {
    Map<String, String> texts = new LinkedHashMap<>();
    if (!(value instanceof ConfigValue.Members members)) {
      mistakes.add(mistake(name, value, "is not a profile", String.join(", ", KEYS), file));
      return new ClientProfile(null, null, null, null, null);
    }
    members
        .members()
        .forEach((key, given) -> {
          String path = name + "." + key;
          if (!KEYS.contains(key)) {
            mistakes.add(
                ConfigMistake.unknownKey(
                    path, ClosestName.of(key, KEYS), place(file, given.line())));
          } else if (given instanceof ConfigValue.Text(String text, _)) {
            texts.put(key, text);
          } else if (!(given instanceof ConfigValue.Nothing(boolean explicit, _) && explicit)) {
            mistakes.add(mistake(path, given, "is not a string", "", file));
          }
        });
    return new ClientProfile(
        texts.get("host"),
        texts.get("admin"),
        path(texts.get("credentials-file"), file),
        path(texts.get("token-file"), file),
        path(texts.get("ca"), file));
  }

  /// Resolves a path against the directory of the profiles file.
  private static @Nullable Path path(@Nullable String text, Path file) {
    return text == null ? null : file.toAbsolutePath().resolveSibling(text).normalize();
  }

  private static ConfigMistake mistake(
      String path, ConfigValue value, String wrong, String allowed, Path file) {
    return new ConfigMistake(path, value.shown() + " " + wrong, allowed, place(file, value.line()));
  }

  private static String place(Path file, int line) {
    return line == 0 ? file.toString() : file + ", line " + line;
  }
}
