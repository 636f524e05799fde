/// Creates datasets and sets their properties for the volumes file or for a Kubo repository.
@NullMarked
package dev.pinfold.volumes.layout;

import org.jspecify.annotations.NullMarked;
