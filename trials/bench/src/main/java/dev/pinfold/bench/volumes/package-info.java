/// Benchmarks of a database on ZFS, compared with a plain directory in the same run.
@NullMarked
package dev.pinfold.bench.volumes;

import org.jspecify.annotations.NullMarked;
