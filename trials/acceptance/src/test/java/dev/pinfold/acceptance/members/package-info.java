/// Tests of replicated clusters.
@NullMarked
package dev.pinfold.acceptance.members;

import org.jspecify.annotations.NullMarked;
