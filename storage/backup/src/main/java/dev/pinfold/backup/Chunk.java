package dev.pinfold.backup;

import dev.pinfold.base.Sha256;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A part of a file in a base backup. Chunks are named by their content hash, so base backups share
/// them and files from different timelines cannot be confused.
record Chunk(String sha256, long offset, int length, String file) {

  static final String FOLDER = "chunks";
  static final int BYTES = 8 << 20;

  private static final Pattern NAME = Pattern.compile(FOLDER + "/[0-9a-f]{64}");
  private static final Pattern LINE =
      Pattern.compile("([0-9a-f]{64}) (\\d{1,18}) (\\d{1,7}) (\\w[\\w.-]*)");

  static Chunk of(String file, long offset, byte[] content) {
    return of(file, offset, content, content.length);
  }

  /// Returns the chunk that consists of the first `length` bytes of a buffer.
  static Chunk of(String file, long offset, byte[] buffer, int length) {
    MessageDigest sha256 = Sha256.newDigest();
    sha256.update(buffer, 0, length);
    return new Chunk(HexFormat.of().formatHex(sha256.digest()), offset, length, file);
  }

  static Chunk parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw Archive.damaged("a base backup has an invalid entry in its file list");
    }
    return new Chunk(
        parts.group(1),
        Long.parseLong(parts.group(2)),
        Integer.parseInt(parts.group(3)),
        parts.group(4));
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /// Returns the chunk's line in a base backup's chunk list.
  String line() {
    return sha256 + " " + offset + " " + length + " " + file + "\n";
  }

  String name() {
    return FOLDER + "/" + sha256;
  }
}
