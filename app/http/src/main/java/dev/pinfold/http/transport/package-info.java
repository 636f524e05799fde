/// The byte-level interface between the framework and a listener. It has no routes or JSON.
@NullMarked
package dev.pinfold.http.transport;

import org.jspecify.annotations.NullMarked;
