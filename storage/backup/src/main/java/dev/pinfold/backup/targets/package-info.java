/// The storage for archives: a directory or an S3 bucket. A target stores named byte arrays and
/// does not interpret them.
@NullMarked
package dev.pinfold.backup.targets;

import org.jspecify.annotations.NullMarked;
