/// Commands that run a server or an agent, and commands that plan, prepare and diagnose a
/// deployment.
@NullMarked
package dev.pinfold.cli.server;

import org.jspecify.annotations.NullMarked;
