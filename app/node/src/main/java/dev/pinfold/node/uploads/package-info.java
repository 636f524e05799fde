/// Runs signed and resumable uploads on the server, and deletes their orphaned files. The routes
/// and the rules are in the package `dev.pinfold.http.uploads`.
@NullMarked
package dev.pinfold.node.uploads;

import org.jspecify.annotations.NullMarked;
