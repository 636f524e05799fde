package dev.pinfold.runner;

/// The tests of one class that belong to one suite.
///
/// @param methods the number of test methods
/// @param alone whether a test has the tag `alone`, because it needs all processors
record Job(Suite suite, TestModule module, String className, int methods, boolean alone) {

  /// Returns whether one JVM can run both jobs.
  boolean sharesJvmWith(Job other) {
    return suite == other.suite && module.equals(other.module);
  }

  @Override
  public String toString() {
    return suite + " " + module.name() + " " + className;
  }
}
