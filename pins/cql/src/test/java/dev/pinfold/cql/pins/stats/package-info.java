@NullMarked
package dev.pinfold.cql.pins.stats;

import org.jspecify.annotations.NullMarked;
