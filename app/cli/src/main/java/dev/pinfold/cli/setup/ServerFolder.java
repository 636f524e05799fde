package dev.pinfold.cli.setup;

import dev.pinfold.base.TextFile;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.cli.servicejson.ServerSettings;
import dev.pinfold.node.config.WebhooksConfig;
import dev.pinfold.node.webhooks.KeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The directory that contains a server's configuration, secrets and certificates. Existing files
/// are kept, because clients depend on them.
///
/// @param configuration the configuration file
record ServerFolder(Path configuration) {

  private static final int SECRET_BYTES = 32;
  private static final String ANYWHERE = "0.0.0.0:";

  /// The owner of imported pins and of pins created without a user.
  private static final String USER = "cluster";

  private static final String USERS = "users.yaml";
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

  /// The folder that a file is in.
  static Path folder(Path file) {
    Path absolute = file.toAbsolutePath();
    Path folder = absolute.getParent();
    return folder == null ? absolute : folder;
  }

  Path token() {
    return configuration.resolveSibling("admin.token");
  }

  /// A file with `USER:PASSWORD` for the cluster API.
  Path credentials() {
    return configuration.resolveSibling(USER + ".credentials");
  }

  Path authority() {
    return configuration.resolveSibling("authority.pem");
  }

  Path users() {
    return configuration.resolveSibling(USERS);
  }

  /// Creates the admin token, unless it exists.
  void writeToken() {
    if (!Files.exists(token())) {
      write(token(), secret() + "\n");
    }
  }

  Path webhookKey() {
    return configuration.resolveSibling(WebhooksConfig.KEY_FILE_NAME);
  }

  /// Creates the key that encrypts webhook secrets, unless it exists.
  void writeWebhookKey() {
    if (!Files.exists(webhookKey())) {
      write(webhookKey(), KeyFile.generate());
    }
  }

  /// Writes a secret file and returns it. An existing file with other contents is kept, and the
  /// new file gets a number.
  Path writeFile(String name, String ending, String text) throws IOException {
    Path file = configuration.resolveSibling(name + ending);
    for (int i = 2; Files.exists(file); i++) {
      if (TextFile.read(file).equals(text)) {
        return file;
      }
      file = configuration.resolveSibling(name + "-" + i + ending);
    }
    write(file, text);
    return file;
  }

  /// Writes the files of a migrated configuration, and returns all of its keys.
  Map<String, String> write(ServerSettings migrated) throws IOException {
    Map<String, String> keys = new LinkedHashMap<>(migrated.keys());
    for (Map.Entry<String, String> file : migrated.files().entrySet()) {
      String key = file.getKey();
      String name = key.replace("-file", "").replace('.', '-');
      Path written = writeFile(name, key.contains(".tls.") ? ".pem" : ".yaml", file.getValue());
      keys.put(key, written.getFileName().toString());
    }
    return keys;
  }

  /// Creates a user of the cluster API, unless one exists.
  void writeUser() {
    if (!Files.exists(credentials())) {
      String password = secret();
      write(credentials(), USER + ":" + password + "\n");
      if (!Files.exists(users())) {
        write(users(), "# USER: PASSWORD\n" + USER + ": " + password + "\n");
      }
    }
  }

  static String secret() {
    byte[] bytes = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /// Returns the CA of the listeners, creating it first if necessary.
  Authority openAuthority(Instant now) {
    AuthorityFiles files = AuthorityFiles.ofListeners(folder(configuration));
    boolean existed = files.exist();
    Authority authority = files.open(now);
    if (!existed) {
      // The server does not need the CA key, so it is not shared with the server's group.
      PrivateFile.share(files.certificate(), folder(configuration));
    }
    return authority;
  }

  /// Issues a server certificate, which is also valid for the loopback interface.
  ///
  /// @param names the host names and addresses of the server
  /// @return the names of the files with the certificate and its key
  List<String> writeCertificate(Authority authority, List<String> names, Instant now) {
    Authority.Pair server =
        authority.vouch(Stream.concat(names.stream(), LOOPBACK.stream()).distinct().toList(), now);
    String name = free("server", ".pem", ".key");
    write(configuration.resolveSibling(name + ".pem"), server.certificate());
    write(configuration.resolveSibling(name + ".key"), server.key());
    return List.of(name + ".pem", name + ".key");
  }

  /// Returns an unused file name, because a running server may still use the existing files.
  private String free(String name, String... endings) {
    String found = name;
    for (int i = 2; exists(found, endings); i++) {
      found = name + "-" + i;
    }
    return found;
  }

  private boolean exists(String name, String... endings) {
    for (String ending : endings) {
      if (Files.exists(configuration.resolveSibling(name + ending))) {
        return true;
      }
    }
    return false;
  }

  /// Returns the configuration keys and values.
  ///
  /// @param certificate the certificate and key file names
  /// @param encrypted the listeners that use the certificate
  /// @param more settings that override the defaults
  Map<String, String> keys(
      List<String> certificate, List<String> encrypted, Map<String, String> more) {
    Map<String, String> keys = new LinkedHashMap<>();
    keys.put("data", "data");
    keys.put("cluster.listen", ANYWHERE + 9094);
    keys.put("cluster.credentials-file", USERS);
    keys.put("pinning.listen", ANYWHERE + 9097);
    keys.put("admin.listen", ANYWHERE + 9096);
    keys.put("admin.token-file", token().getFileName().toString());
    for (String listener : encrypted) {
      keys.put(listener + ".tls.certificate-file", certificate.get(0));
      keys.put(listener + ".tls.key-file", certificate.get(1));
    }
    if (Files.exists(webhookKey())) {
      keys.put(WebhooksConfig.KEY_FILE_SETTING, WebhooksConfig.KEY_FILE_NAME);
    }
    keys.putAll(more);
    return keys;
  }

  /// Writes the configuration, appending to the file if it exists.
  void writeConfiguration(Map<String, String> keys) throws IOException {
    StringBuilder text =
        new StringBuilder(
            "# Generated by \"pinfold init\". List all keys with: pinfold doctor --print-config\n");
    keys.forEach((key, value) -> text.append(key + ": " + Yaml.text(value) + "\n"));
    if (Files.exists(configuration)) {
      Files.writeString(configuration, "\n" + text, StandardOpenOption.APPEND);
    } else {
      write(configuration, text.toString());
    }
  }

  /// Writes a file that is readable by its owner and, if the directory belongs to another group, by
  /// that group. This lets a server that runs as another user read it.
  private void write(Path file, String text) {
    PrivateFile.write(file, text);
    PrivateFile.share(file, folder(configuration));
  }
}
