@NullMarked
package dev.pinfold.http.uploads;

import org.jspecify.annotations.NullMarked;
