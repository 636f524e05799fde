/// `pinfold backup` and `pinfold restore`: commands that read an archive by themselves, or ask a
/// server about its own.
@NullMarked
package dev.pinfold.cli.backup;

import org.jspecify.annotations.NullMarked;
