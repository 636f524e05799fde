/// Runs `zfs` and `zpool` locally or over ssh: names, commands and failure classification.
@NullMarked
package dev.pinfold.volumes.tool;

import org.jspecify.annotations.NullMarked;
