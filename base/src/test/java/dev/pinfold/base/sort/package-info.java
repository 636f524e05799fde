@NullMarked
package dev.pinfold.base.sort;

import org.jspecify.annotations.NullMarked;
