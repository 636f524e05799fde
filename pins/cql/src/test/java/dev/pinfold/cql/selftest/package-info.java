@NullMarked
package dev.pinfold.cql.selftest;

import org.jspecify.annotations.NullMarked;
