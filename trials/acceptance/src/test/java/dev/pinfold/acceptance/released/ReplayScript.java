package dev.pinfold.acceptance.released;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The contents of `replay.txt`. Each step is one line, whose words are separated by spaces:
///
/// - `pinfold WORDS` runs a command, with `--json` unless it has `-o`.
/// - `[TOKEN@]API METHOD PATH [BODY]` sends a request. `TOKEN` is the name of a variable.
///
/// `$NAME` is a variable. These indented lines can follow a step:
///
/// - `keep NAME POINTER` stores a value of the response in a variable.
/// - `until VALUE` repeats the step until its status, or a field `status`, has that value.
/// - `changed POINTER WORDS` expects a difference at or below a JSON pointer of the result, and
///   names the changelog's entry for it.
///
/// @param ignored the fields of the lines `ignore FIELDS`, whose values are not compared
record ReplayScript(List<Step> steps, Set<String> ignored) {

  /// @param kept the pointer of each variable
  /// @param until the awaited status, if any
  /// @param changed the changelog's words, by pointer
  record Step(
      String line, Map<String, String> kept, List<String> until, Map<String, String> changed) {}

  static ReplayScript parse(List<String> lines) {
    List<Step> steps = new ArrayList<>();
    Set<String> ignored = new HashSet<>();
    for (String line : lines) {
      String[] words = line.strip().split(" ", 3);
      switch (words[0]) {
        case "", "#" -> {}
        case "ignore" -> ignored.addAll(Arrays.stream(line.split(" ", -1)).skip(1).toList());
        case "keep" -> steps.getLast().kept().put(words[1], words[2]);
        case "until" -> steps.getLast().until().add(words[1]);
        case "changed" -> steps.getLast().changed().put(words[1], words[2]);
        default -> steps.add(new Step(line, new HashMap<>(), new ArrayList<>(), new TreeMap<>()));
      }
    }
    return new ReplayScript(steps, ignored);
  }
}
