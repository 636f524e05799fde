/// Connects the gateway to the configuration, the store, a listener and the metrics.
@NullMarked
package dev.pinfold.node.gateway;

import org.jspecify.annotations.NullMarked;
