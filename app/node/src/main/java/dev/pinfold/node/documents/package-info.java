/// The server's MongoDB listener and its shard node.
@NullMarked
package dev.pinfold.node.documents;

import org.jspecify.annotations.NullMarked;
