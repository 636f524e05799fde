/// Limits on the size, rate, concurrency and duration of requests. Storage quotas belong to the pin
/// service.
@NullMarked
package dev.pinfold.http.limit;

import org.jspecify.annotations.NullMarked;
