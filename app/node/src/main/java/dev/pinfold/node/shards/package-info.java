/// The shards part, which runs this server as a node of a sharded document cluster.
@NullMarked
package dev.pinfold.node.shards;

import org.jspecify.annotations.NullMarked;
