/// Commands that call a running server through its public APIs.
@NullMarked
package dev.pinfold.cli.client;

import org.jspecify.annotations.NullMarked;
