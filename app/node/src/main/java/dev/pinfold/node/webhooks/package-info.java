/// Runs webhooks in the server: the HTTP client, its address policy, alerts and metrics.
@NullMarked
package dev.pinfold.node.webhooks;

import org.jspecify.annotations.NullMarked;
