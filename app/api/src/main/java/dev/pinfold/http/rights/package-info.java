/// The permissions required by the routes of each API.
@NullMarked
package dev.pinfold.http.rights;

import org.jspecify.annotations.NullMarked;
