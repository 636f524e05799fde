@NullMarked
package dev.pinfold.pinbackup;

import org.jspecify.annotations.NullMarked;
