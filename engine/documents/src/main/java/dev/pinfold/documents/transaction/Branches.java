package dev.pinfold.documents.transaction;

import java.util.ArrayList;
import java.util.List;

/// The timelines of a database. A new timeline (branch) starts where commits were lost or rolled
/// back. Its sequence numbers start far above the lost ones, so no number ever identifies two
/// commits, and a client that refers to a lost commit can be detected.
///
/// @param all the timelines, oldest first
record Branches(List<Branch> all) {

  /// Numbers that a new branch leaves out: more than anybody takes back, and few enough for
  /// hundreds of thousands of branches in the numbers that JSON has.
  static final long GAP = 10_000_000_000L;

  /// @param id random
  /// @param first the number of its first commit
  /// @param before the last commit before it
  /// @param time when it began, in milliseconds since 1970
  record Branch(long id, long first, long before, long time) {}

  Branches {
    all = List.copyOf(all);
  }

  Branches and(Branch next) {
    List<Branch> more = new ArrayList<>(all);
    more.add(next);
    return new Branches(more);
  }

  /// The number of the commit behind `sequence`, or that it will have.
  long next(long sequence) {
    if (!all.isEmpty() && sequence >= all.getLast().first()) {
      return sequence + 1;
    }
    for (Branch branch : all.reversed()) {
      if (sequence >= branch.before() && sequence < branch.first()) {
        return branch.first();
      }
    }
    return sequence + 1;
  }

  /// Whether a number is that of a commit that was lost, or of none. The one right before a branch
  /// stands for its beginning.
  boolean isLost(long sequence) {
    for (Branch branch : all) {
      if (sequence > branch.before() && sequence < branch.first() - 1) {
        return true;
      }
    }
    return false;
  }

  /// The first of the last `count` commits up to `sequence`; below 1 if there are fewer.
  long firstOf(long sequence, long count) {
    long last = sequence;
    long left = count;
    for (Branch branch : all.reversed()) {
      if (last < branch.first()) {
        continue;
      }
      if (last - branch.first() + 1 >= left) {
        break;
      }
      left -= last - branch.first() + 1;
      last = branch.before();
    }
    return last - left + 1;
  }
}
