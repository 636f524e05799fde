/// A proxy that makes a Cassandra node behave like ScyllaDB where the two are known to differ.
///
/// Each rule cites its source file in `github.com/scylladb/scylladb`, at commit `f4a4091c`. The
/// proxy can show that the store respects these rules. It cannot show that there are no others.
package dev.pinfold.cql.scylla;
