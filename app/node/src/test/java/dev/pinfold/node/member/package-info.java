@NullMarked
package dev.pinfold.node.member;

import org.jspecify.annotations.NullMarked;
