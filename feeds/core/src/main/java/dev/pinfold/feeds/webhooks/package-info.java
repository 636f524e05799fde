/// Webhooks: signed HTTP notifications of an owner's pin and quota events. See `feeds/DESIGN.md`.
@NullMarked
package dev.pinfold.feeds.webhooks;

import org.jspecify.annotations.NullMarked;
