/// The shard map and the rules for changing it. This package uses no threads, clocks or files.
///
/// The records are stored and sent as JSON, so their component names and type tags must not change.
@NullMarked
package dev.pinfold.shards.map;

import org.jspecify.annotations.NullMarked;
