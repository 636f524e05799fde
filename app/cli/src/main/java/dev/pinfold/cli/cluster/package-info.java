/// `pinfold cluster`: the members of a replicated store.
@NullMarked
package dev.pinfold.cli.cluster;

import org.jspecify.annotations.NullMarked;
