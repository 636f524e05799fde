/// Failures, and their response bodies in the format of each API. This package sends nothing.
@NullMarked
package dev.pinfold.http.error;

import org.jspecify.annotations.NullMarked;
