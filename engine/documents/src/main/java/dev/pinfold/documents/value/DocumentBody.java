package dev.pinfold.documents.value;

/// An application object that can write itself as a document.
@FunctionalInterface
public interface DocumentBody {

  /// Writes the whole document. Must be repeatable: it is called again if the first call found new
  /// paths.
  void write(ValueWriter out);
}
