package dev.pinfold.fleet;

import dev.pinfold.fleet.runtime.Patch;
import java.util.List;

enum Mutant {
  NONE;

  List<Patch> patches() {
    return List.of();
  }
}
