package dev.pinfold.http.idempotency;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Failure;
import dev.pinfold.http.FailureException;
import dev.pinfold.pins.Operation;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The header `Idempotency-Key`: makes a request an operation, which is done once. A repetition
/// must have the same content.
public final class IdempotencyKey {

  public static final String HEADER = "Idempotency-Key";

  /// The 255 characters of an operation's id, less the number of a line.
  private static final int CHARS_MAX = 235;

  private final String text;

  private IdempotencyKey(String text) {
    this.text = text;
  }

  /// The key of a request, else that which a member of a cluster gave it; null if it has none.
  ///
  /// @throws FailureException 400 if it is invalid
  public static @Nullable IdempotencyKey of(Exchange exchange) {
    List<String> values = exchange.headers(HEADER);
    if (values.isEmpty()) {
      String relayed = exchange.operationId();
      return relayed == null ? null : new IdempotencyKey(Operation.RELAYED + relayed);
    }
    String text = values.getFirst();
    boolean visible = text.chars().allMatch(c -> c > ' ' && c < 0x7F);
    if (values.size() > 1 || text.isEmpty() || text.length() > CHARS_MAX || !visible) {
      throw Failure.of(400, "invalid_idempotency_key", "The idempotency key is not valid.")
          .with("header", HEADER)
          .with("allowed", "one key of 1 to " + CHARS_MAX + " visible ASCII characters")
          .raise();
    }
    return new IdempotencyKey(text);
  }

  /// The operation that a member of a cluster has made of a request, on routes that take no key of
  /// a client; null if none has.
  ///
  /// @param part tells the changes of one request apart
  public static @Nullable Operation relayed(Exchange exchange, int owner, int part) {
    String id = exchange.operationId();
    return id == null
        ? null
        : new Operation(owner, Operation.RELAYED + id + "/" + part, new byte[0]);
  }

  /// The operation of a request with this key.
  ///
  /// @param owner number of the owner
  /// @param path compared with the path of a repetition
  /// @param content compared with the content of a repetition
  public Operation operation(int owner, String method, String path, byte[] content) {
    return new Operation(
        owner,
        text,
        text.startsWith(Operation.RELAYED) ? new byte[0] : hash(method, path, content));
  }

  /// The operation of one line of a request with this key.
  ///
  /// @param line its number
  public Operation operation(int owner, String method, String path, byte[] content, long line) {
    return new Operation(owner, text + "/" + line, hash(method, path, content));
  }

  private static byte[] hash(String method, String path, byte[] content) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update((method + " " + path + "\n").getBytes(StandardCharsets.UTF_8));
      return digest.digest(content);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
