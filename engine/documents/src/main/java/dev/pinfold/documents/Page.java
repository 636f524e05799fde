package dev.pinfold.documents;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A page of results.
///
/// @param nextPageToken the token for the next page; null on the last page
public record Page(List<Document> documents, @Nullable String nextPageToken) {

  public Page {
    documents = List.copyOf(documents);
  }
}
