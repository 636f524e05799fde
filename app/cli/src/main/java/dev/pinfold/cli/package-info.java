/// The entry point of the `pinfold` command. Each command group has its own subpackage.
@NullMarked
package dev.pinfold.cli;

import org.jspecify.annotations.NullMarked;
