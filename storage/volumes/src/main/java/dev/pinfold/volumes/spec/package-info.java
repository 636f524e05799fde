/// The model and parser of the volumes file, which declares the desired state.
@NullMarked
package dev.pinfold.volumes.spec;

import org.jspecify.annotations.NullMarked;
