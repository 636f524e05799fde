package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.base.DurationText;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.client.TusClient;
import dev.pinfold.cli.client.WaitTimeout;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold add`.
@Command(
    name = "add",
    description = "Uploads files, directories or CAR files, and pins them.",
    footer = {
      "",
      "Examples:",
      "  pinfold add --wait photo.jpg ./site",
      "  pinfold add --car --name backup backup.car",
      "  pinfold add --token-file alice.token report.pdf"
    })
public final class AddCommand extends ClientCommand {

  private static final Duration POLL = Duration.ofMillis(500);

  private static final int SKIPPED_SHOWN = 20;

  /// A smaller form is sent in one request, which needs fewer round trips and syncs.
  private static final long RESUMABLE_BYTES_MIN = 8 << 20;

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = "Files or directories, or - for standard input. Each becomes one pin.")
  List<Path> paths = List.of();

  @Option(
      names = "--owner",
      paramLabel = "OWNER",
      description = "The owner of the pins (default: the token's owner, or cluster.owner).")
  @Nullable String owner;

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description = "A name for the pins (default: the file name).")
  @Nullable String name;

  @Option(
      names = "--expire-in",
      paramLabel = "DURATION",
      description = "Remove the pins after this time, such as 72h (default: never).")
  @Nullable String expireIn;

  @Mixin ClassOptions storage = new ClassOptions();

  @Option(names = "--car", description = "Import CAR files, and pin their roots.")
  boolean car;

  @Option(names = "--wrap", description = "Wrap each path in a directory, to keep its name.")
  boolean wrap;

  @Option(names = "--hidden", description = "Include files whose names start with a dot.")
  boolean hidden;

  @Option(
      names = "--cid-version",
      paramLabel = "N",
      description = "The CID version: 0 or 1 (default: 1).")
  int cidVersion = 1;

  @Option(names = "--wait", description = "Wait until each pin is pinned or has failed.")
  boolean wait;

  @Option(
      names = "--wait-timeout",
      paramLabel = "TIME",
      description = "Timeout for --wait per path, such as 5m (default: no timeout).")
  @Nullable String timeout;

  @Option(
      names = "--resume-timeout",
      paramLabel = "TIME",
      description =
          "How long to keep resuming an interrupted upload of 8 MiB or more. 0s sends each path"
              + " in one request (default: 5m, and 0s if the server uses the CQL store).")
  @Nullable String resumeTimeout;

  @Override
  protected ExitCode run() throws IOException, InterruptedException {
    Duration longest = timeout == null ? Duration.ZERO : DurationText.parse(timeout);
    if (longest == null) {
      throw common.usage("--wait-timeout must be a duration such as 30s or 5m");
    }
    Duration resuming = DurationText.parse(resumeTimeout == null ? "5m" : resumeTimeout);
    if (resuming == null) {
      throw common.usage("--resume-timeout must be a duration such as 30s or 5m");
    }
    WaitTimeout timer = server.waitTimeout();
    ApiClient admin = server.admin();
    common.interruption().watch();
    ExitCode code = ExitCode.DONE;
    for (Path path : paths) {
      for (JsonNode root : upload(admin, path, resuming).path("roots")) {
        String cid = root.path("cid").asText();
        String url = root.path("url").textValue();
        timer.start(longest.isZero() ? null : longest);
        String failure = wait ? await(admin, cid, timer) : null;
        timer.stop();
        JsonNode result =
            JsonNodeFactory.instance
                .objectNode()
                .put("cid", cid)
                .put("path", path.toString())
                .put("url", url)
                .put("error", failure);
        common.output().thing(result, cid, cid + "  " + path + (url == null ? "" : "  " + url));
        if (failure != null) {
          common.output().note(cid + " is not pinned: " + failure);
        }
        code = failure == null ? code : ExitCode.FAILED;
      }
    }
    return code;
  }

  private JsonNode upload(ApiClient admin, Path path, Duration resuming) throws IOException {
    if (!path.toString().equals(Input.STANDARD)) {
      return upload(
          admin,
          path,
          Objects.toString(path.toAbsolutePath().normalize().getFileName(), "root"),
          resuming);
    }
    // An upload needs its length first, and reads its content again when it resumes.
    Path copy = Files.createTempFile("pinfold-add-", "");
    try {
      try (OutputStream out = Files.newOutputStream(copy)) {
        common.standardInput().transferTo(out);
      }
      return upload(admin, copy, "stdin", resuming);
    } finally {
      Files.delete(copy);
    }
  }

  private JsonNode upload(ApiClient admin, Path path, String file, Duration resuming)
      throws IOException {
    UploadForm form = new UploadForm(path, file, hidden, TusClient.credential(admin));
    if (!form.skipped().isEmpty()) {
      int more = form.skipped().size() - SKIPPED_SHOWN;
      common
          .output()
          .note(
              "skipping hidden files; pass --hidden to upload them: "
                  + form.skipped().stream().limit(SKIPPED_SHOWN).collect(Collectors.joining(", "))
                  + (more > 0 ? " and " + more + " more" : ""));
    }
    try (Progress progress = common.output().progress("bytes", form.length())) {
      form.onProgress(progress::at);
      Map<String, @Nullable Object> query = new LinkedHashMap<>();
      query.put("owner", owner);
      storage.addTo(query);
      query.put("name", name == null ? file : name);
      query.put("format", car ? "car" : "unixfs");
      query.put("expire-in", expireIn);
      query.put("wrap", wrap);
      query.put("cid-version", cidVersion);
      if (form.length() >= RESUMABLE_BYTES_MIN && !resuming.isZero()) {
        JsonNode result =
            new TusClient(admin, common.interruption(), resuming, common.output()::note)
                .upload(PinPaths.query(query) + "&file-names=encoded", form, resumeTimeout != null);
        if (result != null) {
          return result;
        }
      }
      query.put("length", form.length());
      try (InputStream body = form.read()) {
        return admin.upload(
            "/v1/uploads" + PinPaths.query(query), form.contentType(), body, common.interruption());
      }
    }
  }

  /// Returns null once the CID is pinned, or the reason why it is not.
  private @Nullable String await(ApiClient admin, String cid, WaitTimeout timer)
      throws InterruptedException {
    while (true) {
      JsonNode pin;
      try {
        pin = admin.get("/v1/pins/" + cid);
      } catch (ProblemException e) {
        if (e.problem().kind() != Problem.Kind.NOT_FOUND) {
          common.output().note(PinWaitOptions.statusUnknown(cid));
          throw e;
        }
        return "the request has expired or was removed";
      }
      String status = pin.path("status").asText();
      if (status.equals("pinned")) {
        return null;
      }
      if (status.equals("failed")) {
        return pin.path("placements").findValuesAsText("error").stream()
            .filter(error -> !error.isEmpty())
            .findFirst()
            .orElse("it has failed");
      }
      if (timer.hasExpired()) {
        return "it is still " + status + " after " + timeout;
      }
      if (common.interruption().await(POLL)) {
        throw new ProblemException(Interruption.problem("interrupted"));
      }
    }
  }
}
