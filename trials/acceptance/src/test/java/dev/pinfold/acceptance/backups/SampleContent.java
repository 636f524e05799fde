package dev.pinfold.acceptance.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Pins of several shapes, with a ledger of their bytes that is independent of the server.
final class SampleContent {
  /// More than a segment of the backup, and more than a follower buffers.
  private static final int LARGE_BYTES = 18 << 20;

  private final Map<String, byte[]> files = new LinkedHashMap<>();
  private final Map<String, String> modes = new TreeMap<>();

  /// Adds the content to a host and pins it. Returns when it is backed up.
  SampleContent(ServerProcess server, IpfsHost host) throws Exception {
    byte[] large = random(LARGE_BYTES);
    String folder = host.daemon().add(large, "-w", "--stdin-name=large");
    files.put(folder + "/large", large);
    modes.put(folder, "recursive");
    // All chunks of this file are the same block.
    byte[] zeros = new byte[1 << 20];
    note(host.daemon().add(zeros, "--cid-version=1", "--hash=blake2b-256"), zeros, "recursive");
    for (int i = 0; i < 12; i++) {
      byte[] text = "small ".repeat(i).getBytes(UTF_8);
      note(host.add(text), text, i == 1 ? "direct" : "recursive");
    }
    for (Map.Entry<String, String> pin : modes.entrySet()) {
      Pinset.of(server).pin(pin.getKey(), "mode", pin.getValue());
    }
    awaitBackedUp(server);
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private void note(String cid, byte[] bytes, String mode) {
    files.put(cid, bytes);
    modes.put(cid, mode);
  }

  void awaitBackedUp(ServerProcess server) throws Exception {
    for (String cid : modes.keySet()) {
      ContentSite.awaitState(server, cid, "stored");
    }
  }

  /// Waits until a daemon pins every root in its mode, and compares all bytes.
  void awaitOn(IpfsHost host) throws Exception {
    for (Map.Entry<String, String> pin : modes.entrySet()) {
      Await.until(
          pin + " is restored",
          () -> pin.getValue().equals("direct") ? host.heldDirectly() : host.held(),
          held -> held.contains(pin.getKey()));
    }
    awaitServed(host.daemon().gateway());
  }

  /// Waits until a gateway serves every file, and compares all bytes.
  void awaitServed(URI gateway) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        String query = "direct".equals(modes.get(file.getKey())) ? "?format=raw" : "";
        HttpRequest request =
            HttpRequest.newBuilder(gateway.resolve("/ipfs/" + file.getKey() + query)).build();
        HttpResponse<byte[]> response =
            Await.until(
                file.getKey() + " is served",
                () -> client.send(request, HttpResponse.BodyHandlers.ofByteArray()),
                answer -> answer.statusCode() == 200);
        assertArrayEquals(file.getValue(), response.body(), file.getKey());
      }
    }
  }

  /// Checks that a server backs up a pin that is created now.
  static void awaitNewPinBackedUp(ServerProcess server, IpfsHost host) throws Exception {
    String cid = host.add(("new on " + host.id()).getBytes(UTF_8));
    Pinset.of(server).pin(cid);
    ContentSite.awaitState(server, cid, "stored");
  }
}
