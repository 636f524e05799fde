package dev.pinfold.fleet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.model.Multihash;
import dev.pinfold.systems.Kubo;
import java.io.Closeable;
import java.io.IOException;
import java.math.BigInteger;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// A real Kubo daemon whose pins and block files can be set to a state of the model.
final class RealDaemon implements Closeable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  final Kubo kubo = Kubo.start();
  private final HttpEndpoint http = new HttpEndpoint(kubo.api(), TIMEOUT, null);
  private final Set<Multihash> known = new HashSet<>();

  RealDaemon(boolean hashOnRead) throws IOException {
    // The cache would hide the changes to the block files.
    kubo.run("config", "--json", "Datastore.BlockKeyCacheSize", "0");
    kubo.run("config", "--json", "Datastore.HashOnRead", String.valueOf(hashOnRead));
    kubo.restart();
    known.add(Block.hash(new byte[0], 32));
    for (Block block : Contents.BLOCKS) {
      // The shorter hashes are the aliases under which agents exchange replacements.
      for (int length = 29; length <= 32; length++) {
        known.add(Block.hash(block.data(), length));
      }
    }
  }

  Response open(String call, byte[] body, Duration timeout) throws IOException {
    Request request = new Request("POST", "/api/v0/" + call, List.of(), body, null, -1, false);
    String type =
        new String(body, ISO_8859_1)
            .lines()
            .findFirst()
            .map(line -> "multipart/form-data; boundary=" + line.substring(2))
            .orElse(null);
    return http.send(request.with("Content-Type", type), Deadline.in(timeout));
  }

  String call(String call, byte[] body, Duration timeout) throws IOException {
    try {
      return CallResult.summarize(call, open(call, body, timeout));
    } catch (SocketTimeoutException _) {
      return CallResult.BLOCKED;
    }
  }

  String call(String call) throws IOException {
    return call(call, new byte[0], TIMEOUT);
  }

  Set<Block> pins() throws IOException {
    String recursive = call("pin/ls?stream=true&type=recursive");
    String direct = call("pin/ls?stream=true&type=direct");
    return Contents.TARGETS.stream()
        .filter(root -> (root.direct() ? direct : recursive).contains(root.cid().toString()))
        .collect(Collectors.toSet());
  }

  void setPins(Set<Block> wanted) throws IOException {
    Set<Block> pinned = pins();
    for (Block root : pinned) {
      if (!wanted.contains(root)) {
        call("pin/rm?arg=" + root.cid());
      }
    }
    for (Block root : wanted) {
      if (!pinned.contains(root)) {
        setFiles(
            root.dag().stream()
                .collect(Collectors.toMap(block -> block.cid().multihash(), Block::data)));
        call("pin/add?recursive=" + !root.direct() + "&arg=" + root.cid());
      }
    }
  }

  /// Includes further blocks in the files that are set and compared.
  void track(Set<Multihash> hashes) {
    known.addAll(hashes);
  }

  /// Replaces the block files. Null data becomes a link to a directory, which even root cannot
  /// read.
  void setFiles(Map<Multihash, byte[]> files) throws IOException {
    for (Multihash hash : known) {
      Path file = path(hash);
      Files.createDirectories(file.getParent());
      Files.deleteIfExists(file);
      if (files.get(hash) != null) {
        Files.write(file, files.get(hash));
      } else if (files.containsKey(hash)) {
        Files.createSymbolicLink(file, file.getParent());
      }
    }
  }

  Map<Multihash, byte[]> files() throws IOException {
    Map<Multihash, byte[]> files = new HashMap<>();
    for (Multihash hash : known) {
      Path file = path(hash);
      if (Files.exists(file)) {
        files.put(hash, Files.isSymbolicLink(file) ? null : Files.readAllBytes(file));
      }
    }
    return files;
  }

  /// Flatfs names a file by its multihash in base32.
  private Path path(Multihash hash) {
    int bits = 8 * hash.encode().length;
    BigInteger value = new BigInteger(1, hash.encode());
    StringBuilder key = new StringBuilder();
    for (int shift = bits - 5; shift > -5; shift -= 5) {
      key.append(
          "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".charAt(value.shiftRight(shift).intValue() & 31));
    }
    return kubo.repository()
        .resolve("blocks", key.substring(key.length() - 3, key.length() - 1), key + ".data");
  }

  @Override
  public void close() throws IOException {
    http.close();
    kubo.close();
  }
}
