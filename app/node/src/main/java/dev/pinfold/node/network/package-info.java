/// The listeners between the nodes of a cluster, and the measurement of their networks. Raft and
/// request forwarding are not implemented here, and work without the measurements.
@NullMarked
package dev.pinfold.node.network;

import org.jspecify.annotations.NullMarked;
