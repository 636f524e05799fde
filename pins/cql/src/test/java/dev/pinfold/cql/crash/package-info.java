@NullMarked
package dev.pinfold.cql.crash;

import org.jspecify.annotations.NullMarked;
