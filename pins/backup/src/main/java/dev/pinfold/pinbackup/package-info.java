/// Schedules, verifies and prunes the backups of a server's pins and documents, and reads restored
/// pin stores. `dev.pinfold.backup` defines the archive format.
@NullMarked
package dev.pinfold.pinbackup;

import org.jspecify.annotations.NullMarked;
