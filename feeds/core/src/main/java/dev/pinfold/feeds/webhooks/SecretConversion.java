package dev.pinfold.feeds.webhooks;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encrypts the stored secrets that are in plain text or have an earlier key. It never changes a
/// secret that it cannot read, and is safe to run on several servers at once.
record SecretConversion(Subscriptions subscriptions, SecretCipher cipher) {

  private static final int BATCH = 100;

  /// @param lacksKey whether this server cannot sign for some webhook
  /// @param more whether another run has work at once
  /// @param alert what an operator has to do, or null
  record Result(boolean lacksKey, boolean more, @Nullable String alert) {}

  /// Converts some of the webhooks.
  Result run(List<Webhook> webhooks) {
    cipher.refresh();
    long locked = webhooks.stream().filter(each -> !each.keys().canSign(cipher)).count();
    List<Webhook> outdated =
        webhooks.stream().filter(each -> each.keys().needsConversion(cipher)).toList();
    String alert =
        locked == 0
            ? null
            : "webhooks whose secrets this server cannot decrypt: "
                + locked
                + "; "
                + cipher.advice();
    try {
      for (Webhook webhook : outdated.subList(0, Math.min(BATCH, outdated.size()))) {
        SigningKeys converted = webhook.keys().convert(webhook.id(), cipher);
        subscriptions.change(
            webhook,
            now -> now.keys().equals(webhook.keys()) ? now.with(now.target(), converted) : now);
      }
      return new Result(locked > 0, outdated.size() > BATCH, alert);
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.WEBHOOK_KEY_MISSING)) {
        throw e;
      }
      return new Result(
          locked > 0,
          false,
          alert != null
              ? alert
              : "webhooks whose secrets are not encrypted with the current key: "
                  + outdated.size()
                  + "; "
                  + cipher.advice());
    }
  }
}
