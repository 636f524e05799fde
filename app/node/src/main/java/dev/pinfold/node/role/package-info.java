/// The three lifetimes of a server: the process, a follower and a leader.
@NullMarked
package dev.pinfold.node.role;

import org.jspecify.annotations.NullMarked;
