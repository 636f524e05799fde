/// Tests of the launcher, the demo and the doctor.
@NullMarked
package dev.pinfold.acceptance.launch;

import org.jspecify.annotations.NullMarked;
