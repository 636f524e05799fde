/// The admin API's resources for the server's optional parts. `app/node` implements their
/// interfaces.
@NullMarked
package dev.pinfold.http.admin.parts;

import org.jspecify.annotations.NullMarked;
