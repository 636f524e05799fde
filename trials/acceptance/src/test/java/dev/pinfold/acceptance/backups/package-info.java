/// Tests of backup and restore.
@NullMarked
package dev.pinfold.acceptance.backups;

import org.jspecify.annotations.NullMarked;
