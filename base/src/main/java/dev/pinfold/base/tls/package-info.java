/// Reads and generates TLS certificates and keys in PEM format.
@NullMarked
package dev.pinfold.base.tls;

import org.jspecify.annotations.NullMarked;
