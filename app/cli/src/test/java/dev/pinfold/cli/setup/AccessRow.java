package dev.pinfold.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// One request of `route-access.txt`, which explains the format.
///
/// @param api the section, or [#PUBLIC_PORT]
/// @param allowed the letters of the callers that may succeed
record AccessRow(
    String api, String allowed, boolean needsDaemon, String method, String target, String body) {

  /// The admin API's routes as the port of the Pinning Service API serves them.
  static final String PUBLIC_PORT = "public port";

  /// Reads the table, and repeats each `/v1` row for the public port.
  static List<AccessRow> readAll() throws IOException {
    List<AccessRow> rows = new ArrayList<>();
    String api = "";
    try (InputStream in =
        Objects.requireNonNull(AccessRow.class.getResourceAsStream("route-access.txt"))) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        if (line.startsWith("[")) {
          api = line.substring(1, line.length() - 1);
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          String[] words = line.split(" +", 4);
          AccessRow row =
              new AccessRow(
                  api,
                  words[0].replaceAll("[-~]", ""),
                  words[0].endsWith("~"),
                  words[1],
                  words[2],
                  words.length > 3 ? words[3] : "");
          rows.add(row);
          if (row.target.startsWith("/v1/") || row.target.equals("/metrics")) {
            rows.add(row.onPublicPort());
          }
        }
      }
    }
    return rows;
  }

  private AccessRow onPublicPort() {
    String owners = allowed.contains("A") && target.startsWith("/v1/") ? allowed : "";
    String callers = method.equals("OPTIONS") ? allowed : owners.replace("O", "");
    return new AccessRow(PUBLIC_PORT, callers, needsDaemon, method, target, body);
  }

  boolean isForOperators() {
    return allowed.equals("O");
  }

  boolean isForEveryone() {
    return allowed.equals("OABRXN");
  }

  /// Returns whether the request has no effect.
  boolean isRead() {
    return method.equals("GET") || target.contains("/pin/ls") || target.equals("/bulk/statuses");
  }

  /// Returns whether the API authenticates users with passwords, and not tokens.
  boolean takesPasswords() {
    return api.equals("cluster") || api.equals("ipfs-proxy");
  }

  boolean uses(String placeholder) {
    return (target + body).contains("{" + placeholder + "}");
  }

  /// Returns the method and the path, with `{}` for each parameter.
  String route() {
    return withoutNames(method + " " + target.replaceFirst("\\?.*", ""));
  }

  static String withoutNames(String route) {
    return route.replaceAll("\\{[^}]*}", "{}");
  }

  @Override
  public String toString() {
    return api + " " + method + " " + target;
  }
}
