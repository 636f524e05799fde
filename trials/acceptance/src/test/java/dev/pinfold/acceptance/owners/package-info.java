/// Tests of quotas, billing, webhooks and the denylist.
@NullMarked
package dev.pinfold.acceptance.owners;

import org.jspecify.annotations.NullMarked;
