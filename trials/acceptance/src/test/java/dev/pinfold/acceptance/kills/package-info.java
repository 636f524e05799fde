/// Tests that kill processes or exhaust their resources.
@NullMarked
package dev.pinfold.acceptance.kills;

import org.jspecify.annotations.NullMarked;
