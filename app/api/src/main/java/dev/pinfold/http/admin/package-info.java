/// The admin API: owners and tokens, peers and agents, single and bulk pin operations, import and
/// export, health and metrics. `admin-openapi.yaml` describes it.
/// Each resource has one class, which validates its input and rejects unknown fields. Pin rules and
/// authentication are implemented elsewhere.
@NullMarked
package dev.pinfold.http.admin;

import org.jspecify.annotations.NullMarked;
