/// Creates datasets and sets their properties to match the volumes file.
@NullMarked
package dev.pinfold.volumes.layout;

import org.jspecify.annotations.NullMarked;
