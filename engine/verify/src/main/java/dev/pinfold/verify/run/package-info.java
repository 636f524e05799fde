/// The `./dev verify` command: the catalogue of configurations, the tools that check each one, and
/// the table of results.
@NullMarked
package dev.pinfold.verify.run;

import org.jspecify.annotations.NullMarked;
