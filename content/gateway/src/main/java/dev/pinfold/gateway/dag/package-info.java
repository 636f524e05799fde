/// Reads paths, files, directories and archives from verified blocks. It knows nothing about HTTP
/// or daemons.
@NullMarked
package dev.pinfold.gateway.dag;

import org.jspecify.annotations.NullMarked;
