/// The protocol between nodes and clients, and its transport. All messages are JSON. Type tags and
/// component names are part of the format and must not change.
@NullMarked
package dev.pinfold.shards.wire;

import org.jspecify.annotations.NullMarked;
