package dev.pinfold.backup.targets;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A place in an object store that speaks S3, and how to get in.
///
/// @param prefix of the names of objects: empty, or with a slash at its end
/// @param endpoint of the store; null for Amazon's in that region
/// @param authorities a PEM file with those that vouch for the endpoint; null for those of Java
/// @param credentials a file as Amazon's tools have it, whose profile `default` counts; null for
///     the variables `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`
public record Bucket(
    String name,
    String prefix,
    @Nullable URI endpoint,
    String region,
    @Nullable Path authorities,
    @Nullable Path credentials) {

  @Override
  public String toString() {
    return "s3://" + name + "/" + prefix;
  }
}
