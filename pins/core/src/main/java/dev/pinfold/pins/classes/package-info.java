/// Assigns storage classes to owners and their requests, and reports on them.
///
/// This package chooses no peers and moves no replicas.
@NullMarked
package dev.pinfold.pins.classes;

import org.jspecify.annotations.NullMarked;
