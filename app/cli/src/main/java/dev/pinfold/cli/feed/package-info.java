/// `pinfold feed`, and `pinfold report` over the files of one.
@NullMarked
package dev.pinfold.cli.feed;

import org.jspecify.annotations.NullMarked;
