package dev.pinfold.content.blocks;

import dev.pinfold.model.Multihash;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.Xof;
import org.bouncycastle.crypto.digests.Blake2bDigest;
import org.bouncycastle.crypto.digests.Blake2sDigest;
import org.bouncycastle.crypto.digests.Blake3Digest;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.bouncycastle.crypto.digests.SHAKEDigest;
import org.jspecify.annotations.Nullable;

/// Hashes blocks with every multihash function that Kubo accepts.
final class BlockHashes {

  private BlockHashes() {}

  /// Returns whether the data is known to have this hash.
  static boolean matches(Multihash hash, byte[] data) {
    return Arrays.equals(hash.digest(), digest(hash, data));
  }

  /// Returns whether the data is known to have another hash. With an unknown function, data neither
  /// matches nor differs.
  static boolean differs(Multihash hash, byte[] data) {
    byte[] digest = digest(hash, data);
    return digest != null && !Arrays.equals(hash.digest(), digest);
  }

  static byte @Nullable [] digest(Multihash hash, byte[] data) {
    int length = hash.digestLength();
    byte[] full =
        switch (hash.name()) {
          case "sha1" -> jdk("SHA-1", data);
          case "sha2-256" -> jdk("SHA-256", data);
          case "sha2-512" -> jdk("SHA-512", data);
          case "dbl-sha2-256" -> jdk("SHA-256", jdk("SHA-256", data));
          case "blake3" -> extendable(new Blake3Digest(), data, length);
          case "shake-256" -> extendable(new SHAKEDigest(256), data, length);
          case String name when name.startsWith("sha3-") -> jdk(name, data);
          case String name when name.startsWith("keccak-") ->
              fixed(new KeccakDigest(bits(name)), data);
          case String name when name.startsWith("blake2b-") ->
              fixed(new Blake2bDigest(bits(name)), data);
          case String name when name.startsWith("blake2s-") ->
              fixed(new Blake2sDigest(bits(name)), data);
          default -> null;
        };
    return full == null ? null : Arrays.copyOf(full, length);
  }

  private static int bits(String name) {
    return Integer.parseInt(name.substring(name.indexOf('-') + 1));
  }

  private static byte[] jdk(String algorithm, byte[] data) {
    try {
      return MessageDigest.getInstance(algorithm).digest(data);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM lacks " + algorithm, e);
    }
  }

  private static byte[] fixed(Digest function, byte[] data) {
    byte[] digest = new byte[function.getDigestSize()];
    function.update(data, 0, data.length);
    function.doFinal(digest, 0);
    return digest;
  }

  private static byte[] extendable(Xof function, byte[] data, int length) {
    byte[] digest = new byte[length];
    function.update(data, 0, data.length);
    function.doFinal(digest, 0, length);
    return digest;
  }
}
