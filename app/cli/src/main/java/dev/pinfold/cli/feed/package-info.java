/// The `pinfold feed` commands, and `pinfold report`, which queries a Parquet feed.
@NullMarked
package dev.pinfold.cli.feed;

import org.jspecify.annotations.NullMarked;
