package dev.pinfold.http.admin;

import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.RETRY;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Describes the server process. In a cluster, that is the leader.
///
/// @param version null if the program does not run from its jars
/// @param store supplies the type of the active pin store
/// @param data the data directory
/// @param pinningUrl the URL of the Pinning Service API's listener; null if it has no fixed one
public record ServerResource(
    @Nullable String version, Supplier<String> store, Path data, @Nullable String pinningUrl) {

  public static final Routes<ServerResource> ROUTES =
      new Routes<ServerResource>().add("GET /v1/server", READ, RETRY, api -> api::describe);

  void describe(Exchange exchange) {
    Parameters.of(exchange);
    File directory = data.toFile();
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .text("version", version)
                    .number(
                        "uptime_seconds", ManagementFactory.getRuntimeMXBean().getUptime() / 1000)
                    .text("store", store.get())
                    .number("data_bytes", bytesIn(directory))
                    .number("disk_bytes", directory.getTotalSpace())
                    .number("disk_free_bytes", directory.getUsableSpace())
                    .text("pinning_url", pinningUrl)
                    .endObject()));
  }

  /// Uses [File], which counts a file as empty if a compaction deletes it meanwhile.
  private static long bytesIn(File directory) {
    File[] entries = directory.listFiles(entry -> !Files.isSymbolicLink(entry.toPath()));
    long sum = 0;
    for (File entry : entries == null ? new File[0] : entries) {
      sum += entry.isDirectory() ? bytesIn(entry) : entry.length();
    }
    return sum;
  }
}
