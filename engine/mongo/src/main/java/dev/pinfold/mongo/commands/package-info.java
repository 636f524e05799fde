/// The MongoDB commands, sessions and cursors. Start with [dev.pinfold.mongo.commands.Commands].
@NullMarked
package dev.pinfold.mongo.commands;

import org.jspecify.annotations.NullMarked;
