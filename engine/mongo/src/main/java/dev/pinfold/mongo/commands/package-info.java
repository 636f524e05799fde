/// The commands, with their sessions and cursors; begin with [dev.pinfold.mongo.commands.Commands].
@NullMarked
package dev.pinfold.mongo.commands;

import org.jspecify.annotations.NullMarked;
