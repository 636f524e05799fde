package dev.pinfold.mongo.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// The authentication state of one connection. The account is looked up for each command, so
/// revoking a token or changing a password takes effect immediately.
///
/// Not thread-safe.
public final class Login {
  public static final List<String> MECHANISMS = List.of(Scram.NAME);

  private static final Account ANYBODY = Account.root("");
  private static final int PAYLOAD_BYTES_MAX = 16 << 10;

  private final Users users;
  private final Function<String, @Nullable Account> tokens;
  private Supplier<@Nullable Account> account;
  private @Nullable Scram conversation;
  private boolean endsAtOnce;
  private boolean awaitsEnd;

  /// @param tokens returns the account for an API token that is sent as the PLAIN password
  public Login(Users users, Function<String, @Nullable Account> tokens) {
    this.users = users;
    this.tokens = tokens;
    this.account = () -> users.isOpen() ? ANYBODY : null;
  }

  /// Returns the account, or null if the connection is not authenticated.
  public @Nullable Account account() {
    return account.get();
  }

  public BsonDocument start(Fields command) {
    account = () -> null;
    conversation = null;
    awaitsEnd = false;
    String payload = payload(command);
    if (command.text("mechanism").equals("PLAIN")) {
      String token = payload.substring(payload.lastIndexOf('\0') + 1);
      Scram.require(tokens.apply(token) != null);
      account = () -> tokens.apply(token);
      return answer(true, "");
    }
    Code.MECHANISM_UNAVAILABLE.unless(
        command.text("mechanism").equals(Scram.NAME),
        "unsupported authentication mechanism: use SCRAM-SHA-256, or PLAIN with an API token");
    endsAtOnce = new Fields("options", command.document("options")).flag("skipEmptyExchange");
    conversation = new Scram(payload, users::keys);
    return answer(false, conversation.challenge());
  }

  public BsonDocument proceed(Fields command) {
    Scram scram = conversation;
    conversation = null;
    if (scram == null) {
      Scram.require(awaitsEnd);
      return answer(true, "");
    }
    String proof = scram.verify(payload(command));
    account = () -> users.account(scram.user(), scram.keys());
    awaitsEnd = true;
    return answer(endsAtOnce, proof);
  }

  private static String payload(Fields command) {
    byte[] payload = command.value("payload").asBinary().getData();
    Scram.require(payload.length <= PAYLOAD_BYTES_MAX);
    return new String(payload, UTF_8);
  }

  private static BsonDocument answer(boolean done, String payload) {
    return Values.document("conversationId", 1, "done", done, "payload", payload.getBytes(UTF_8));
  }
}
