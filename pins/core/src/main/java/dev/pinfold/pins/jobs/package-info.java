/// Changes of many pins that the server makes by itself, a page at a time.
@NullMarked
package dev.pinfold.pins.jobs;

import org.jspecify.annotations.NullMarked;
