package dev.pinfold.contentbackup.archive;

/// The size of one pack or of many.
record Totals(long pins, long bytes, long objects) {

  static final Totals NONE = new Totals(0, 0, 0);

  static Totals of(Manifest manifest) {
    return new Totals(manifest.entries().size(), manifest.bytes(), manifest.objects());
  }

  Totals plus(Totals other) {
    return new Totals(pins + other.pins, bytes + other.bytes, objects + other.objects);
  }

  Totals minus(Totals other) {
    return new Totals(
        Math.max(0, pins - other.pins),
        Math.max(0, bytes - other.bytes),
        Math.max(0, objects - other.objects));
  }
}
