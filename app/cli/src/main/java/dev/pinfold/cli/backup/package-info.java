/// The commands `pinfold backup` and `pinfold restore`. They read an archive directly, or ask a
/// server about its backup.
@NullMarked
package dev.pinfold.cli.backup;

import org.jspecify.annotations.NullMarked;
