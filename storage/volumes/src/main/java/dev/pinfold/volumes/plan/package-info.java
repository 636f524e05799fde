/// Change plans: printed as ZFS commands, approved, and executed step by step.
@NullMarked
package dev.pinfold.volumes.plan;

import org.jspecify.annotations.NullMarked;
