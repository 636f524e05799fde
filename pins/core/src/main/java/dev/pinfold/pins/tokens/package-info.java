/// The tokens that owners create themselves. Storing and authenticating a token is the job of
/// [dev.pinfold.pins.service.Tokens].
@NullMarked
package dev.pinfold.pins.tokens;

import org.jspecify.annotations.NullMarked;
