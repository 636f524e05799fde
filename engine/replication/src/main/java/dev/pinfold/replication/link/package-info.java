/// The port on which a node receives Raft calls, and the links that carry all other traffic between
/// nodes.
@NullMarked
package dev.pinfold.replication.link;

import org.jspecify.annotations.NullMarked;
