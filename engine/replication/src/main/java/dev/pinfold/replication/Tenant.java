package dev.pinfold.replication;

import dev.pinfold.replication.link.Link;

/// The program that uses a member's database.
public interface Tenant {

  /// Takes up the work of a tenure. If that fails otherwise than as `not_leader`, the member takes
  /// itself out.
  ///
  /// @return what ends that work; run after the tenure has ended, maybe while the next one begins
  Runnable begin(Tenure tenure);

  /// Answers a link that the tenant of another member has opened by [Member#open].
  void answer(Link link);

  /// Whether it adds and removes members itself. Then one that is not listed needs no operator.
  default boolean keepsMembers() {
    return false;
  }
}
