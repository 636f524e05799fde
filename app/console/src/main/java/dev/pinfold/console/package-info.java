/// Serves the console: files that ask Pinfold's own API, and have no other way in.
@NullMarked
package dev.pinfold.console;

import org.jspecify.annotations.NullMarked;
