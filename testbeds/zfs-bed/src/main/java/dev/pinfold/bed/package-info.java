/// The runner and fixtures for tests that need ZFS.
///
/// A test class tagged `zfs` is an ordinary Jupiter class. On a machine without ZFS,
/// [dev.pinfold.bed.GuestTestEngine] runs it in a guest that has ZFS (`etc/zfs-guest`), and reports
/// each test. This package does not depend on Pinfold, so the fixtures are independent of the code
/// under test.
@NullMarked
package dev.pinfold.bed;

import org.jspecify.annotations.NullMarked;
