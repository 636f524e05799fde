/// Encryption keys of datasets: reading, loading, unloading, rotation and escrow.
@NullMarked
package dev.pinfold.volumes.keys;

import org.jspecify.annotations.NullMarked;
