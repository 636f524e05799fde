package dev.pinfold.feeds.webhooks;

import java.time.Duration;
import java.util.List;

/// The operator's settings for all webhooks.
///
/// @param retries the delays before the second and further attempts of a message
/// @param queueMax the number of messages above which a webhook's oldest ones are dropped
public record DeliveryPolicy(List<Duration> retries, long queueMax) {}
