/// Databases as sinks, each by its own driver.
@NullMarked
package dev.pinfold.feeds.databases;

import org.jspecify.annotations.NullMarked;
