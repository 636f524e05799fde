/// Connects the backups to the configuration, the data directory, the metrics and `doctor`.
@NullMarked
package dev.pinfold.node.backup;

import org.jspecify.annotations.NullMarked;
