@NullMarked
package dev.pinfold.http.form;

import org.jspecify.annotations.NullMarked;
