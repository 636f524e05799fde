/// The lint of all sources: `./dev lint`.
@NullMarked
package dev.pinfold.lint;

import org.jspecify.annotations.NullMarked;
