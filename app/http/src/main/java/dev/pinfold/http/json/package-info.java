/// JSON for the HTTP APIs, written as Go's encoding/json does and parsed strictly.
@NullMarked
package dev.pinfold.http.json;

import org.jspecify.annotations.NullMarked;
