package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The envelope of every object in an archive. It binds the content to the object's name with a
/// checksum, and encrypts the content if a key is set.
///
/// ```
/// format:1 0 content                 crc32c:4
/// format:1 1 nonce:12 AES-256-GCM…   crc32c:4
/// ```
///
/// The checksum distinguishes damage from a wrong key. Nonces are random, which is safe for 2^32
/// objects per key: a century at one segment per second.
///
/// Safe for use by many threads.
public final class Seal {

  private static final int FORMAT = 1;
  private static final int HEAD = 2;
  private static final int NONCE = 12;
  private static final int TAG = 16;
  private static final int KEY_BYTES = 32;

  /// The maximum number of bytes by which an object is larger than its content.
  static final int OVERHEAD_MAX = HEAD + NONCE + TAG + Integer.BYTES;

  private final @Nullable SecretKeySpec key;
  private final SecureRandom random = new SecureRandom();

  /// @param key 32 bytes, or null for no encryption
  public Seal(byte @Nullable [] key) {
    if (key != null && key.length != KEY_BYTES) {
      throw new IllegalArgumentException("a backup key must have " + KEY_BYTES + " bytes");
    }
    this.key = key == null ? null : new SecretKeySpec(key, "AES");
  }

  /// Returns the object for a name and its content.
  public byte[] close(String name, byte[] content) {
    int more = key == null ? 0 : NONCE + TAG;
    byte[] object = new byte[HEAD + more + content.length + Integer.BYTES];
    close(name, ByteBuffer.wrap(content), object);
    return object;
  }

  /// Writes the object to the start of a buffer, and returns its length.
  int close(String name, ByteBuffer content, byte[] buffer) {
    ByteBuffer out = ByteBuffer.wrap(buffer);
    out.put((byte) FORMAT).put((byte) (key == null ? 0 : 1));
    if (key == null) {
      out.put(content);
    } else {
      byte[] nonce = new byte[NONCE];
      random.nextBytes(nonce);
      out.put(nonce);
      try {
        cipher(Cipher.ENCRYPT_MODE, name, buffer).doFinal(content, out);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("AES-GCM is not available", e);
      }
    }
    return out.putInt(checksum(name, buffer, out.position())).position();
  }

  /// Verifies and decrypts an object, and returns its content.
  ///
  /// @throws ProblemException `backup_damaged`, `backup_newer`, `backup_key`
  public byte[] open(String name, byte[] object) {
    int end = object.length - Integer.BYTES;
    if (end < HEAD || ByteBuffer.wrap(object).getInt(end) != checksum(name, object, end)) {
      throw Archive.damaged(name + " has a checksum mismatch");
    }
    if (object[0] != FORMAT) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.BACKUP_NEWER,
                  "a newer version of Pinfold wrote this backup: upgrade Pinfold to read it")
              .with("format", object[0]));
    }
    boolean encrypted = object[1] != 0;
    if (encrypted != (key != null)) {
      throw wrongKey(
          encrypted
              ? "the backup is encrypted, but no key was given"
              : "a key was given, but the backup is not encrypted: use a new location for an encrypted backup");
    }
    if (!encrypted) {
      return Arrays.copyOfRange(object, HEAD, end);
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, name, object)
          .doFinal(object, HEAD + NONCE, end - HEAD - NONCE);
    } catch (AEADBadTagException _) {
      throw wrongKey("the backup is encrypted with another key");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM is not available", e);
    }
  }

  private Cipher cipher(int mode, String name, byte[] object) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG * Byte.SIZE, object, HEAD, NONCE));
    cipher.updateAAD(name.getBytes(UTF_8));
    return cipher;
  }

  private static int checksum(String name, byte[] object, int end) {
    CRC32C sum = new CRC32C();
    sum.update(name.getBytes(UTF_8));
    sum.update(object, 0, end);
    return (int) sum.getValue();
  }

  private static ProblemException wrongKey(String message) {
    return new ProblemException(Problem.of(Problem.Kind.INVALID, ErrorCodes.BACKUP_KEY, message));
  }
}
