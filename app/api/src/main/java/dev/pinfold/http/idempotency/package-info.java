/// Idempotency keys, which let a retried request apply only once. The pin store records the
/// operations.
@NullMarked
package dev.pinfold.http.idempotency;

import org.jspecify.annotations.NullMarked;
