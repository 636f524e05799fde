/// The commands that manage owners, tokens, peers, webhooks, publications and the denylist. They
/// use only the HTTP APIs.
@NullMarked
package dev.pinfold.cli.client.admin;

import org.jspecify.annotations.NullMarked;
