package dev.pinfold.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Table;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pinbackup.PastRequests;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists pin requests from a backup and recreates them on a running server. It skips a CID for
/// which the owner already has a request, so it is idempotent.
///
/// Not thread-safe. An instance is used once.
final class PinRestorer {

  private static final int BATCH = 256;

  private final CommonOptions common;
  private final @Nullable ApiClient admin;
  private final Table table;

  /// The pending requests, all of one owner.
  private final List<PastRequests.Wanted> batch = new ArrayList<>();

  private long found;
  private long made;
  private long refused;

  /// @param admin the server, or null to only list the requests
  PinRestorer(CommonOptions common, @Nullable ApiClient admin) {
    this.common = common;
    this.admin = admin;
    this.table =
        common
            .output()
            .table(
                Column.whole("CID"),
                Column.text("OWNER", 5),
                Column.text("NAME", 4),
                Column.text(admin == null ? "STATUS" : "RESULT", 6));
  }

  ExitCode run(PastRequests past, List<String> names) {
    try (table) {
      past.forEach(names, this::add);
      flush();
    }
    common.output().flush();
    common
        .output()
        .note(
            admin == null
                ? String.format(
                    "requests: %,d; add --yes to restore the missing ones on the running server",
                    found)
                : String.format(
                    "requests: %,d; %,d restored, %,d already present, %,d rejected",
                    found, made, found - made - refused, refused));
    return refused == 0 ? ExitCode.DONE : ExitCode.INVALID;
  }

  private void add(PastRequests.Wanted wanted) {
    common.interruption().check();
    if (admin == null) {
      wanted.requests().forEach(request -> row(wanted.owner(), request, request.status().word()));
      return;
    }
    if (batch.size() == BATCH
        || (!batch.isEmpty() && !batch.getFirst().owner().equals(wanted.owner()))) {
      flush();
    }
    batch.add(wanted);
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    String owner = batch.getFirst().owner();
    List<JsonNode> statuses =
        bulk(
            owner,
            "status",
            batch.stream().map(one -> Json.object("cid", one.cid().toString())).toList());
    List<PinRequest> lacking = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      for (PinRequest request : batch.get(i).requests()) {
        if (!statuses.get(i).path("status").asText().equals(ErrorCodes.NOT_PINNED)) {
          row(owner, request, "still there");
        } else if (request.spec().type() != PinType.DATA) {
          refuse(owner, request, "a part of a sharded pin can only be restored by an import");
        } else {
          lacking.add(request);
        }
      }
    }
    batch.clear();
    List<JsonNode> answers = bulk(owner, "pin", lacking.stream().map(PinRestorer::wish).toList());
    for (int i = 0; i < lacking.size(); i++) {
      JsonNode error = answers.get(i).path("error");
      if (error.isMissingNode()) {
        made++;
        row(owner, lacking.get(i), "brought back");
      } else {
        refuse(owner, lacking.get(i), error.path("message").asText());
      }
    }
  }

  private List<JsonNode> bulk(String owner, String action, List<Map<String, Object>> lines) {
    List<JsonNode> answers = new ArrayList<>();
    if (!lines.isEmpty()) {
      byte[] body =
          lines.stream()
              .map(line -> Json.text(line) + "\n")
              .collect(Collectors.joining())
              .getBytes(UTF_8);
      Objects.requireNonNull(admin)
          .exchange(
              "POST",
              "/v1/owners/" + ApiClient.segment(owner) + "/bulk/" + action,
              new ByteArrayInputStream(body),
              answers::add);
    }
    if (answers.stream().filter(answer -> answer.has("line")).count() != lines.size()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.ANSWER_CUT_OFF,
              "the server's response was incomplete: run the command again"));
    }
    return answers;
  }

  private static Map<String, Object> wish(PinRequest request) {
    PinSpec spec = request.spec();
    Map<String, Object> wish =
        Json.object(
            "cid", request.cid().toString(),
            "keyed", request.keyed(),
            "name", spec.name(),
            "mode", spec.mode().word(),
            "replication_min", spec.replicationMin(),
            "replication_max", spec.replicationMax(),
            "metadata", spec.metadata(),
            "origins", spec.origins(),
            "user_allocations", PlacementNotes.preferred(spec));
    wish.putAll(ExtensionFields.values(spec));
    if (spec.expireAt() != null) {
      wish.put("expire_at", Rfc3339.format(spec.expireAt()));
    }
    return wish;
  }

  private void refuse(String owner, PinRequest request, String why) {
    refused++;
    row(owner, request, "refused: " + why);
  }

  private void row(String owner, PinRequest request, String result) {
    found++;
    Map<String, Object> json = wish(request);
    json.putAll(
        Json.object(
            "owner",
            owner,
            "created",
            Rfc3339.format(request.created()),
            admin == null ? "status" : "result",
            result));
    table.row(json, request.cid().toString(), owner, request.spec().name(), result);
  }
}
