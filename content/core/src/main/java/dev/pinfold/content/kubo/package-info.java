/// The client of Kubo's RPC API. It decides neither what to pin nor when to retry.
@NullMarked
package dev.pinfold.content.kubo;

import org.jspecify.annotations.NullMarked;
