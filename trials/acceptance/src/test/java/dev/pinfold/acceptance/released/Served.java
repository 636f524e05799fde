package dev.pinfold.acceptance.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// A running `pinfold serve` of the class path, on ports that were free.
final class Served implements AutoCloseable {

  private static final JsonMapper JSON = new JsonMapper();
  private static final long PAUSE_MILLIS = 20;

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Process process;
  private final Path log;
  private final Map<String, URI> apis;

  private Served(Process process, Path log, Map<String, URI> apis) {
    this.process = process;
    this.log = log;
    this.apis = apis;
  }

  /// Starts a server on a directory; returns when it is ready.
  static Served start(Path data, String... options) throws IOException, InterruptedException {
    return start(data, Map.of(), options);
  }

  /// @param environment what its process has besides
  static Served start(Path data, Map<String, String> environment, String... options)
      throws IOException, InterruptedException {
    return start(Program.classes(), data, environment, options);
  }

  /// @param classes the JVM options that select the program, such as a release
  static Served start(
      List<String> classes, Path data, Map<String, String> environment, String... options)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("serve", "--json", "--data", data.toString()));
    for (String api : List.of("cluster", "pinning", "admin")) {
      arguments.addAll(List.of("--" + api + "-listen", "127.0.0.1:0"));
    }
    arguments.addAll(List.of(options));
    Path log = Files.createTempFile("pinfold-serve", ".log");
    ProcessBuilder program = Program.of(classes, arguments).redirectError(log.toFile());
    program.environment().putAll(environment);
    Process process = program.start();
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    String ready = output.readLine();
    if (ready == null) {
      String said = Files.readString(log);
      Files.delete(log);
      throw new IllegalStateException(
          "The server ended with " + process.waitFor() + " before it was ready:\n" + said);
    }
    JsonNode addresses = JSON.readTree(ready);
    return new Served(
        process,
        log,
        Map.of(
            "cluster", URI.create(addresses.path("cluster").asText()),
            "pinning", URI.create(addresses.path("pinning").asText()),
            "admin", URI.create(addresses.path("admin").asText())));
  }

  /// Where one of the interfaces is.
  String address(String api) {
    return apis.get(api).toString();
  }

  /// An answer as it came.
  record Answer(int status, Map<String, List<String>> headers, String body) {

    JsonNode json() throws IOException {
      return JSON.readTree(body);
    }
  }

  /// Sends a request to one of the interfaces.
  ///
  /// @param api `cluster`, `pinning` or `admin`
  /// @param headers names and values in turn
  Answer send(String api, String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(apis.get(api) + path))
            .method(
                method,
                body.isEmpty()
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    HttpResponse<String> answer =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    return new Answer(answer.statusCode(), answer.headers().map(), answer.body());
  }

  /// Sends a request that must succeed.
  ///
  /// @throws IllegalStateException if it does not
  String ask(String api, String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    Answer answer = send(api, method, path, body, headers);
    if (answer.status() / 100 != 2) {
      throw new IllegalStateException(method + " " + path + " " + body + ":\n" + answer);
    }
    return answer.body();
  }

  String get(String api, String path) throws IOException, InterruptedException {
    return ask(api, "GET", path, "");
  }

  /// Asks until it is so, or the server ends.
  void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      if (!process.isAlive()) {
        throw new IllegalStateException("The server ended:\n" + Files.readString(log));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  void awaitReady() throws Exception {
    await(() -> send("admin", "GET", "/health/ready", "").status() == 200);
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /// Stops it as an operator would.
  @Override
  public void close() throws IOException {
    try {
      client.close();
      process.destroy();
      process.waitFor();
      Files.delete(log);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while closing", e);
    }
  }
}
