/// Authentication: maps credentials to a principal. This package sends no responses.
@NullMarked
package dev.pinfold.http.auth;

import org.jspecify.annotations.NullMarked;
