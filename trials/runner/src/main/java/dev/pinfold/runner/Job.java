package dev.pinfold.runner;

/// The tests of one class that belong to one suite.
///
/// @param methods the number of test methods
record Job(Suite suite, TestModule module, String className, int methods) {

  /// Returns whether one JVM can run both jobs.
  boolean sharesJvmWith(Job other) {
    return suite == other.suite && module.equals(other.module);
  }

  @Override
  public String toString() {
    return suite + " " + module.name() + " " + className;
  }
}
