/// Tests a cluster by running the store in a temporary keyspace.
@NullMarked
package dev.pinfold.cql.selftest;

import org.jspecify.annotations.NullMarked;
