/// Tuning rules, which the volumes file can override and extend.
@NullMarked
package dev.pinfold.volumes.watch.rules;

import org.jspecify.annotations.NullMarked;
