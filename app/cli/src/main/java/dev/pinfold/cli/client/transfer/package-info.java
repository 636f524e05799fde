/// The commands that import, export, load and migrate pinsets. They transfer metadata, not content.
@NullMarked
package dev.pinfold.cli.client.transfer;

import org.jspecify.annotations.NullMarked;
