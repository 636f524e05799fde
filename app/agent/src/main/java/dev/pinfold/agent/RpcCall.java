package dev.pinfold.agent;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/// A command of the Kubo RPC API and its arguments.
///
/// @param command for example `pin/add`
/// @param query encoded, empty or with its question mark
/// @param repeatable whether carrying it out twice is as good as once
record RpcCall(String command, String query, boolean repeatable) {

  static RpcCall of(String command) {
    return new RpcCall(command, "", true);
  }

  /// A call that must not be sent again before its effect was looked at.
  static RpcCall once(String command) {
    return new RpcCall(command, "", false);
  }

  /// The same with a query that is encoded already.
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
