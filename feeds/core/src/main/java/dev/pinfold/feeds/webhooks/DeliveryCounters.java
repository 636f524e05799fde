package dev.pinfold.feeds.webhooks;

import java.util.concurrent.atomic.LongAdder;

/// Counts the results of this server's delivery attempts.
///
/// @param retried failed attempts after which the message is retried
/// @param failed failed attempts that were the last of their message
/// @param dropped pending messages that were dropped from a full queue
public record DeliveryCounters(
    LongAdder delivered, LongAdder retried, LongAdder failed, LongAdder dropped) {

  DeliveryCounters() {
    this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
  }
}
