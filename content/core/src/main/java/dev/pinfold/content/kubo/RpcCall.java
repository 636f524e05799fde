package dev.pinfold.content.kubo;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/// A Kubo RPC command and its arguments.
///
/// @param command for example `pin/add`
/// @param query the encoded query including its question mark, or an empty string
/// @param repeatable whether the call is idempotent
public record RpcCall(String command, String query, boolean repeatable) {

  static RpcCall of(String command) {
    return new RpcCall(command, "", true);
  }

  /// Creates a call that must not be retried automatically.
  public static RpcCall once(String command) {
    return new RpcCall(command, "", false);
  }

  /// Returns a copy with an already encoded query.
  RpcCall query(String encoded) {
    return new RpcCall(command, encoded.isEmpty() ? "" : "?" + encoded, repeatable);
  }

  RpcCall with(String name, String value) {
    String argument =
        URLEncoder.encode(name, StandardCharsets.UTF_8)
            + "="
            + URLEncoder.encode(value, StandardCharsets.UTF_8);
    return new RpcCall(
        command, query.isEmpty() ? "?" + argument : query + "&" + argument, repeatable);
  }

  RpcCall arg(String value) {
    return with("arg", value);
  }

  RpcCall args(List<String> values) {
    String encoded =
        values.stream()
            .map(value -> "arg=" + URLEncoder.encode(value, StandardCharsets.UTF_8))
            .collect(Collectors.joining("&"));
    return new RpcCall(command, (query.isEmpty() ? "?" : query + "&") + encoded, repeatable);
  }

  String path() {
    return "/api/v0/" + command + query;
  }
}
