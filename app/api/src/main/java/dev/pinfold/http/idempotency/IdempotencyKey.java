package dev.pinfold.http.idempotency;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Sha256;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.pins.Operation;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `Idempotency-Key` header, which makes a request apply at most once. A retry must have the
/// same content.
public final class IdempotencyKey {

  public static final String HEADER = "Idempotency-Key";

  /// An operation ID has at most 255 characters, and must leave space for a line number.
  private static final int CHARS_MAX = 235;

  private final String text;

  private IdempotencyKey(String text) {
    this.text = text;
  }

  /// Returns the request's key, or else the one that a cluster member assigned, or else null.
  /// @throws FailureException 400 if the key is invalid
  public static @Nullable IdempotencyKey of(Exchange exchange) {
    List<String> values = exchange.headers(HEADER);
    if (values.isEmpty()) {
      String relayed = exchange.operationId();
      return relayed == null ? null : new IdempotencyKey(Operation.RELAYED + relayed);
    }
    String text = values.getFirst();
    boolean visible = text.chars().allMatch(c -> c > ' ' && c < 0x7F);
    if (values.size() > 1 || text.isEmpty() || text.length() > CHARS_MAX || !visible) {
      throw Failure.of(400, ErrorCodes.INVALID_IDEMPOTENCY_KEY, "The idempotency key is not valid.")
          .with("header", HEADER)
          .with("allowed", "one key of 1 to " + CHARS_MAX + " visible ASCII characters")
          .raise();
    }
    return new IdempotencyKey(text);
  }

  /// Returns the operation that a cluster member assigned to a request, or null. For routes that
  /// accept no client key.
  /// @param part distinguishes the changes within one request
  public static @Nullable Operation relayed(Exchange exchange, int owner, int part) {
    String id = exchange.operationId();
    return id == null
        ? null
        : new Operation(owner, Operation.RELAYED + id + "/" + part, new byte[0]);
  }

  /// Returns the operation for a request with this key.
  /// @param owner the owner's number
  /// @param path must be the same in a retry
  /// @param content must be the same in a retry
  public Operation operation(int owner, String method, String path, byte[] content) {
    return new Operation(
        owner,
        text,
        text.startsWith(Operation.RELAYED) ? new byte[0] : hash(method, path, content));
  }

  /// Returns the operation for one line of a request with this key.
  /// @param line the line number
  public Operation operation(int owner, String method, String path, byte[] content, long line) {
    return new Operation(owner, text + "/" + line, hash(method, path, content));
  }

  private static byte[] hash(String method, String path, byte[] content) {
    MessageDigest digest = Sha256.newDigest();
    digest.update((method + " " + path + "\n").getBytes(StandardCharsets.UTF_8));
    return digest.digest(content);
  }
}
