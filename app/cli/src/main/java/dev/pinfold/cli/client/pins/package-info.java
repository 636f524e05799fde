/// The commands that add, change, find and remove pins. They use only the HTTP APIs.
@NullMarked
package dev.pinfold.cli.client.pins;

import org.jspecify.annotations.NullMarked;
