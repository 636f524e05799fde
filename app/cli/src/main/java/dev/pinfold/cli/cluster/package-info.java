/// The `pinfold cluster` commands, which manage replicated stores and sharded clusters.
@NullMarked
package dev.pinfold.cli.cluster;

import org.jspecify.annotations.NullMarked;
