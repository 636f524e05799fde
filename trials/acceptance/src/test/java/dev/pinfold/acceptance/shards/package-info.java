/// Tests of sharded clusters.
@NullMarked
package dev.pinfold.acceptance.shards;

import org.jspecify.annotations.NullMarked;
