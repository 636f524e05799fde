/// Serves the web console, a set of static files that use only the admin API.
@NullMarked
package dev.pinfold.console;

import org.jspecify.annotations.NullMarked;
