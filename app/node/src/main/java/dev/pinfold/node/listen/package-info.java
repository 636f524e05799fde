/// The HTTP listeners, and the authentication and limits that apply to each API.
@NullMarked
package dev.pinfold.node.listen;

import org.jspecify.annotations.NullMarked;
