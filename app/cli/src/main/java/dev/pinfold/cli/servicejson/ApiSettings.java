package dev.pinfold.cli.servicejson;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.cli.command.Failures;
import dev.pinfold.cli.command.Json;
import dev.pinfold.node.config.value.ListenAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Translates the `api` section of `service.json`: listeners, credentials, TLS, CORS and limits.
final class ApiSettings {
  private static final String REST = "api.restapi";
  private static final String PINNING = "api.pinsvcapi";
  private static final String PROXY = "api.ipfsproxy";
  private static final List<String> SECTIONS = List.of(REST, PINNING, PROXY);
  private static final Pattern ORIGIN = Pattern.compile("\\*|(?i)[a-z][a-z0-9+.-]*://[^/*\\s]+");
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]{1,128}");

  private final ServiceJson json;
  private final Map<String, String> keys;
  private final Map<String, String> files = new LinkedHashMap<>();
  private @Nullable String credentials;

  /// @param keys receives the configuration keys
  ApiSettings(ServiceJson json, Map<String, String> keys) {
    this.json = json;
    this.keys = keys;
    keys.put("cluster.shared-owner", "true");
    boolean restIsOpen = restApi();
    pinningApi();
    proxy(restIsOpen);
    timeout("read_header_timeout", "limits.head-timeout", Duration.ofHours(1));
    timeout("read_timeout", "limits.read-timeout", Duration.ofDays(1));
    timeout("write_timeout", "limits.write-timeout", Duration.ofDays(1));
    timeout("idle_timeout", "limits.idle-timeout", Duration.ofDays(1));
    headerBytes();
    accessLog();
  }

  Map<String, String> files() {
    return Collections.unmodifiableMap(files);
  }

  @Nullable String credentials() {
    return credentials;
  }

  /// Returns whether the API needs no credentials.
  private boolean restApi() {
    ListenAddress address = listen(REST, "http_listen_multiaddress", "cluster");
    tls(REST, "cluster");
    Map<String, String> users = users(REST, "cluster");
    if (users == null) {
      keys.put("cluster.credentials-file", "null");
      allowOpen(address);
    } else {
      Map.Entry<String, String> first = users.entrySet().iterator().next();
      credentials = first.getKey() + ":" + first.getValue();
    }
    if (json.has(REST)) {
      keys.put("cluster.cors-origins", Json.text(origins(REST)));
      keys.put("cluster.cors-methods", Json.text(methods(REST)));
      keys.put("cluster.cors-headers", Json.text(matching(REST + ".cors_allowed_headers", TOKEN)));
    }
    return users == null;
  }

  private void pinningApi() {
    ListenAddress address = listen(PINNING, "http_listen_multiaddress", "pinning");
    if (!json.has(PINNING)) {
      return;
    }
    tls(PINNING, "pinning");
    if (users(PINNING, "pinning") == null) {
      keys.put("pinning.anonymous", "true");
      allowOpen(address);
    }
    // An origin in pinning.cors-origins may also write, which IPFS Cluster allows only on request.
    if (methods(PINNING).containsAll(List.of("POST", "DELETE"))) {
      keys.put("pinning.cors-origins", Json.text(origins(PINNING)));
    } else {
      json.skip(
          PINNING + ".cors_allowed_origins",
          "pinning.cors-origins would also allow POST and DELETE, which these origins may not use");
    }
  }

  private void proxy(boolean open) {
    String connector = json.daemon("ipfs_connector.ipfshttp.node_multiaddress");
    String proxied = json.daemon(PROXY + ".node_multiaddress");
    String daemon = connector == null ? proxied : connector;
    if (daemon == null) {
      daemon = "http://127.0.0.1:5001";
    }
    keys.put("ipfs.add-api", daemon);
    if (proxied != null && !proxied.equals(daemon)) {
      json.skip(PROXY + ".node_multiaddress", "the proxy uses the daemon at ipfs.add-api");
    }
    if (json.flag(PROXY + ".node_https")) {
      json.skip(PROXY + ".node_https", "set an https URL in ipfs.add-api to use TLS");
    }
    ListenAddress address = listen(PROXY, "listen_multiaddress", "ipfs-proxy");
    if (open) {
      allowOpen(address);
    } else if (address != null) {
      json.skip(PROXY, "the proxy was open, and now requires the credentials of the cluster API");
    }
  }

  /// Enables the listener on the first TCP address, or disables it if there is none.
  private @Nullable ListenAddress listen(String section, String field, String api) {
    String setting = section + "." + field;
    List<String> given = json.list(setting);
    ListenAddress first = null;
    for (String text : given) {
      ListenAddress address = ListenAddress.parse(text);
      if (first == null && address != null) {
        first = address;
      } else {
        json.skip(setting, "an API listens on one TCP address, so " + text + " is not used");
      }
    }
    keys.put(api + ".enabled", Boolean.toString(first != null));
    if (first != null) {
      keys.put(api + ".listen", first.toString());
    }
    return first;
  }

  /// Keeps an API reachable that IPFS Cluster served to the network without credentials.
  private void allowOpen(@Nullable ListenAddress address) {
    if (address != null && !address.isLoopback()) {
      keys.put("open-to-network", "true");
    }
  }

  /// Files with relative paths are copied, because the peer's directory will be removed. Absolute
  /// paths are kept, because another program may renew those files.
  private void tls(String section, String api) {
    pem(section + ".ssl_cert_file", api + ".tls.certificate-file");
    pem(section + ".ssl_key_file", api + ".tls.key-file");
  }

  private void pem(String setting, String key) {
    String name = json.text(setting);
    if (name.isEmpty()) {
      return;
    }
    if (Path.of(name).isAbsolute()) {
      keys.put(key, name);
      return;
    }
    Path file = json.directory().resolve(name);
    try {
      files.put(key, TextFile.read(file));
    } catch (IOException e) {
      throw new ProblemException(Failures.file(file.toString(), e), e);
    }
  }

  /// Returns the passwords by user, or null if the API needs no credentials.
  private @Nullable Map<String, String> users(String section, String api) {
    String setting = section + ".basic_auth_credentials";
    Map<String, String> users = json.map(setting);
    if (users == null) {
      return null;
    }
    if (users.entrySet().removeIf(user -> user.getKey().isEmpty() || user.getValue().isEmpty())) {
      json.skip(setting, "users with an empty name or password are not accepted");
    }
    if (users.isEmpty()) {
      throw json.invalid(setting + " has no user with a password");
    }
    StringBuilder text = new StringBuilder("# USER: PASSWORD\n");
    users.forEach(
        (user, password) -> text.append(Json.text(user) + ": " + Json.text(password) + "\n"));
    files.put(api + ".credentials-file", text.toString());
    return users;
  }

  /// In IPFS Cluster, an empty list allows all origins.
  private List<String> origins(String section) {
    String setting = section + ".cors_allowed_origins";
    return json.list(setting).isEmpty() ? List.of("*") : matching(setting, ORIGIN);
  }

  /// In IPFS Cluster, an empty list allows the methods that need no preflight.
  private List<String> methods(String section) {
    String setting = section + ".cors_allowed_methods";
    return json.list(setting).isEmpty()
        ? List.of("GET", "POST", "HEAD")
        : matching(setting, TOKEN).stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
  }

  private List<String> matching(String setting, Pattern supported) {
    List<String> kept = new ArrayList<>();
    for (String item : json.list(setting)) {
      if (supported.matcher(item).matches()) {
        kept.add(item);
      } else {
        json.skip(setting, "\"" + item + "\" is not supported; list each value in full");
      }
    }
    return kept;
  }

  /// All APIs share one value, so the longest timeout applies.
  private void timeout(String field, String key, Duration max) {
    Map<String, Duration> given = new LinkedHashMap<>();
    for (String section : SECTIONS) {
      if (!json.text(section + "." + field).isEmpty()) {
        given.put(section + "." + field, json.duration(section + "." + field));
      }
    }
    Duration longest = given.values().stream().max(Duration::compareTo).orElse(Duration.ZERO);
    boolean usable = longest.toMillis() >= 100 && longest.compareTo(max) <= 0;
    if (usable) {
      keys.put(key, DurationText.print(longest));
    }
    given.forEach(
        (setting, value) -> {
          if (value.isZero()) {
            json.skip(
                setting, "timeouts cannot be disabled, but they apply only to stalled clients");
          } else if (!usable) {
            json.skip(setting, key + " must be between 100ms and " + DurationText.print(max));
          } else if (!value.equals(longest)) {
            json.skip(setting, "all APIs share " + key + ", which has the longest value");
          }
        });
  }

  private void headerBytes() {
    int largest = 0;
    for (String section : SECTIONS) {
      largest = Math.max(largest, json.number(section + ".max_header_bytes"));
    }
    int allowed = Math.clamp(largest, 4_096, 1 << 20);
    keys.put("limits.header-bytes", Integer.toString(allowed));
    for (String section : SECTIONS) {
      int bytes = json.number(section + ".max_header_bytes");
      if (bytes != 0 && bytes != allowed) {
        json.skip(section + ".max_header_bytes", "all APIs share limits.header-bytes, " + allowed);
      }
    }
  }

  private void accessLog() {
    for (String setting :
        List.of(REST + ".http_log_file", PINNING + ".http_log_file", PROXY + ".log_file")) {
      if (!json.text(setting).isEmpty()) {
        json.skip(setting, "set log.access to a file for the requests of all APIs");
      }
    }
  }
}
