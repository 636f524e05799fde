@NullMarked
package dev.pinfold.cql.pins.rows;

import org.jspecify.annotations.NullMarked;
