/// The server, which wires all other modules together. Only the command line depends on it.
@NullMarked
package dev.pinfold.node;

import org.jspecify.annotations.NullMarked;
