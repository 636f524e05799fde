package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.SizeText;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold upload-url`.
@Command(
    name = "upload-url",
    description = "Creates a signed URL that accepts one upload without a token.",
    footer = {
      "",
      "Examples:",
      "  pinfold upload-url --owner alice --bytes-max 100MiB --expire-in 1h",
      "  curl -F file=@photo.jpg \"$(pinfold upload-url --bytes-max 10MiB)\""
    })
public final class UploadUrlCommand extends ClientCommand {

  @Option(
      names = "--bytes-max",
      paramLabel = "SIZE",
      required = true,
      description = "The size limit of the upload, such as 100MiB.")
  String bytesMax = "";

  @Option(
      names = "--expire-in",
      paramLabel = "DURATION",
      description = "The time in which the upload must begin, at most 24h (default: 10m).")
  String lifetime = "10m";

  @Option(
      names = "--owner",
      paramLabel = "OWNER",
      description = "The owner of the pins (default: the token's owner, or cluster.owner).")
  @Nullable String owner;

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description = "A name for the pins.")
  @Nullable String name;

  @Mixin ClassOptions storage = new ClassOptions();

  @Option(names = "--car", description = "Expect CAR files, and pin their roots.")
  boolean car;

  @Option(names = "--wrap", description = "Wrap the uploaded files in one directory.")
  boolean wrap;

  @Override
  protected ExitCode run() {
    long bytes = SizeText.parse(bytesMax);
    if (bytes < 1) {
      throw common.usage("--bytes-max must be a size such as 100MiB");
    }
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    body.put("bytes_max", bytes);
    body.put("expires_in", lifetime);
    body.put("owner", owner);
    body.put("name", name);
    storage.addTo(body);
    body.put("format", car ? "car" : "unixfs");
    body.put("wrap", wrap);
    body.values().removeIf(Objects::isNull);
    JsonNode created = server.admin().send("POST", "/v1/upload-urls", body);
    String url = created.path("url").asText();
    common.output().thing(created, url, url);
    return ExitCode.DONE;
  }
}
