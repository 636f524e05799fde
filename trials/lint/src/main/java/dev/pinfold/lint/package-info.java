/// Static analysis of all Java sources, run by `./dev lint` and `./dev check`.
@NullMarked
package dev.pinfold.lint;

import org.jspecify.annotations.NullMarked;
