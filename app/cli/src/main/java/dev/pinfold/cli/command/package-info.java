/// Infrastructure shared by all commands: common options, input and output, error reporting, exit
/// codes, progress and signal handling.
///
/// This package depends on no command.
@NullMarked
package dev.pinfold.cli.command;

import org.jspecify.annotations.NullMarked;
