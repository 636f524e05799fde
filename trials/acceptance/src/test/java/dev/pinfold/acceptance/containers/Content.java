package dev.pinfold.acceptance.containers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Http;
import java.io.IOException;
import java.net.URI;
import java.util.UUID;

/// A file that was uploaded to a deployment.
record Content(String cid, String text) {
  /// Uploads a new file with the command in a server's container, and waits until it is pinned.
  static Content pin(Container server) throws Exception {
    String text = UUID.randomUUID().toString();
    String output =
        server.shell(
            "printf "
                + text
                + " >/dev/shm/file; pinfold add --wait --wait-timeout 3m /dev/shm/file");
    return new Content(output.replaceFirst("(?s).*?(baf\\w+).*", "$1"), text);
  }

  /// Waits until a gateway at `HOST:PORT` serves the file.
  void awaitAt(String gateway) throws Exception {
    Http http = Http.at(URI.create("http://" + gateway));
    Await.until(
        "the gateway serves " + cid,
        () -> http.get("/ipfs/" + cid),
        response -> response.body().equals(text));
  }

  /// Returns the settings that keep Kubo off the public network.
  static JsonNode offlineKubo() throws IOException {
    return new ObjectMapper()
        .readTree(Folders.repository().resolve("etc/kubo/offline-kubo.json").toFile());
  }
}
