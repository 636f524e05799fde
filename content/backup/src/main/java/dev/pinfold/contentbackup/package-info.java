/// Decides which peer exports which pin to the content backup, and when the backup is the source of
/// a fetch. The `archive` package is responsible for verification, storage and retention.
@NullMarked
package dev.pinfold.contentbackup;

import org.jspecify.annotations.NullMarked;
