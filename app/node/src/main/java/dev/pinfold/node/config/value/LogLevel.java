package dev.pinfold.node.config.value;

/// The minimum severity that is logged.
public enum LogLevel {
  ERROR,
  WARN,
  INFO,
  DEBUG,
  TRACE
}
