/// Published pinsets: their definitions, and the read-only listings that followers download.
@NullMarked
package dev.pinfold.http.published;

import org.jspecify.annotations.NullMarked;
