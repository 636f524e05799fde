package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Query;
import dev.pinfold.http.cluster.UploadCommand.Format;
import dev.pinfold.http.error.Failure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/// The options of `POST /add`. They have IPFS Cluster's names and defaults, so a file gets the same
/// CID as there, regardless of the daemon's own defaults.
///
/// @param local whether allocation prefers the peer whose daemon receives the upload
/// @param streamed whether each item of the response is sent as soon as it is known
record AddOptions(UploadCommand command, boolean local, boolean streamed) {

  private static final String SHA2_256 = "sha2-256";
  private static final List<String> FORWARDED_FLAGS =
      List.of("progress", "nocopy", "hidden", "recursive", "inline");

  /// The spellings that Go's `strconv.ParseBool` accepts.
  private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");

  private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

  /// @throws dev.pinfold.http.error.FailureException 400 if a parameter is invalid
  static AddOptions read(Query query) {
    oneOf("layout", query, Set.of("", "balanced", "trickle"));
    oneOf("format", query, Set.of("", "unixfs", "car"));
    boolean wrapped = flag("wrap-with-directory", query, false);
    return new AddOptions(
        command(query, query.first("format", "").equals("car"), wrapped),
        flag("local", query, false),
        flag("stream-channels", query, true));
  }

  /// Returns the command with default options for pinned content of this kind.
  static UploadCommand defaults(boolean car, boolean wrapped, int cidVersion) {
    return command(Query.parse("cid-version=" + cidVersion), car, wrapped);
  }

  private static UploadCommand command(Query query, boolean car, boolean wrapped) {
    boolean pinned = !flag("no-pin", query, false);
    String options = daemon(query, wrapped);
    return car
        ? new UploadCommand(Format.CARS, "", pinned, false)
        : new UploadCommand(Format.FILES, options, pinned, wrapped);
  }

  private static String daemon(Query query, boolean wrapped) {
    String hash = given("hash", query, SHA2_256);
    // CID version 0 supports SHA-256 only.
    String version = given("cid-version", query, hash.equalsIgnoreCase(SHA2_256) ? "0" : "1");
    if (!version.equals("0") && !version.equals("1")) {
      throw invalid("cid-version");
    }
    StringBuilder daemon = new StringBuilder();
    append("chunker", given("chunker", query, "size-262144"), daemon);
    append("cid-version", version, daemon);
    append("hash", hash, daemon);
    append("raw-leaves", String.valueOf(flag("raw-leaves", query, version.equals("1"))), daemon);
    append("trickle", String.valueOf(query.first("layout", "").equals("trickle")), daemon);
    append("wrap-with-directory", String.valueOf(wrapped), daemon);
    for (String name : FORWARDED_FLAGS) {
      if (!query.first(name, "").isEmpty()) {
        append(name, String.valueOf(flag(name, query, false)), daemon);
      }
    }
    if (!query.first("inline-limit", "").isEmpty()) {
      append("inline-limit", query.first("inline-limit", ""), daemon);
    }
    return daemon.toString();
  }

  private static void append(String name, String value, StringBuilder query) {
    query.append(query.isEmpty() ? "" : "&").append(name).append('=');
    query.append(URLEncoder.encode(value, StandardCharsets.UTF_8));
  }

  private static String given(String name, Query query, String otherwise) {
    String value = query.first(name, "");
    return value.isEmpty() ? otherwise : value;
  }

  private static boolean flag(String name, Query query, boolean otherwise) {
    String value = query.first(name, "");
    if (value.isEmpty()) {
      return otherwise;
    }
    if (!TRUE.contains(value) && !FALSE.contains(value)) {
      throw invalid(name);
    }
    return TRUE.contains(value);
  }

  private static void oneOf(String name, Query query, Set<String> allowed) {
    if (!allowed.contains(query.first(name, ""))) {
      throw invalid(name);
    }
  }

  private static RuntimeException invalid(String name) {
    return Failure.of(400, ErrorCodes.INVALID_PARAMETER, "parameter " + name + " invalid").raise();
  }
}
