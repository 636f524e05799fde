/// The optional driver of the Snowflake sink.
@NullMarked
package dev.pinfold.feeds.snowflake;

import org.jspecify.annotations.NullMarked;
