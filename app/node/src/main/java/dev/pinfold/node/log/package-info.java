/// Logging: SLF4J and platform loggers write to standard error, and high-volume logs such as the
/// access log write to rotated files.
@NullMarked
package dev.pinfold.node.log;

import org.jspecify.annotations.NullMarked;
