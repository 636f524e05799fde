/// Sorting of byte keys, in memory and on disk.
@NullMarked
package dev.pinfold.base.sort;

import org.jspecify.annotations.NullMarked;
