@NullMarked
package dev.pinfold.cql.pins.load;

import org.jspecify.annotations.NullMarked;
