/// The `pinfold zfs` commands: datasets, checkpoints, replicas, keys and monitoring.
@NullMarked
package dev.pinfold.cli.volume;

import org.jspecify.annotations.NullMarked;
