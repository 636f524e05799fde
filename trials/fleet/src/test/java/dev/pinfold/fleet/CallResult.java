package dev.pinfold.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.content.http.Response;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.DaemonCall;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The parts of an RPC call's response and effects on which the agent or an invariant depends.
record CallResult(String response, Set<Block> pins, Map<String, String> files) {
  static final String BLOCKED = "blocked";
  private static final String ERROR = "error: ";
  private static final Pattern REFS_ERROR = Pattern.compile("\"Err\":\"([^\"]+)\"");
  private static final Pattern FIELDS =
      Pattern.compile("\"Size\":\\d+|\"Pins\":\\[[^]]*]|\"Cid\":\"\\w+\"|\"Type\":\"\\w+\"");

  /// @param files the contents of the block files, with null for an unreadable file
  static CallResult of(
      DaemonCall call, String response, Set<Block> pins, Map<Multihash, byte[]> files) {
    Map<String, String> states = new TreeMap<>();
    // Kubo fetches blocks in parallel, so a failed pin leaves an arbitrary part of the new ones.
    boolean partial =
        call.call().startsWith("pin/add")
            && (response.equals(BLOCKED) || response.startsWith(ERROR));
    files.forEach(
        (hash, data) -> {
          if (!partial || call.files().containsKey(hash)) {
            states.put(
                Contents.abbreviate(Cid.v1(Cid.RAW, hash).toString()),
                data == null ? "unreadable" : summarize(data));
          }
        });
    return new CallResult(response, pins, states);
  }

  static String summarize(String call, Response response) throws IOException {
    try (response) {
      byte[] body = response.readAllBytes();
      String text = new String(body, UTF_8);
      Matcher refsError = REFS_ERROR.matcher(text);
      if (response.status() != 200 || text.contains("\"Error\":")) {
        return classify(call, text);
      }
      if (refsError.find()) {
        return classify(call, refsError.group(1));
      }
      if (call.startsWith("dag/stat")) {
        // The earlier lines are progress reports, which the model omits.
        text = text.lines().reduce("", (_, last) -> last);
      }
      return call.startsWith("block/get") || call.startsWith("dag/export") || call.startsWith("cat")
          ? summarize(body)
          : FIELDS.matcher(text).results().map(MatchResult::group).sorted().toList().toString();
    } catch (Response.StreamErrorException e) {
      return classify(call, e.getMessage());
    }
  }

  private static String summarize(byte[] data) {
    return data.length + " bytes #" + Arrays.hashCode(data);
  }

  /// Keeps the phrases that the agent looks for. It looks for none in the errors of a collection.
  private static String classify(String call, String message) {
    return ERROR
        + Stream.of("not pinned", "could not find", "failed to fetch all nodes")
            .filter(phrase -> !call.startsWith("repo/gc") && message.contains(phrase))
            .toList();
  }
}
