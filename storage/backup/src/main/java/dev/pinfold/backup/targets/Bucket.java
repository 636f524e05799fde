package dev.pinfold.backup.targets;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The location and credentials of an archive in an S3-compatible object store.
///
/// @param prefix the prefix of object names: empty, or ending with a slash
/// @param endpoint the store's URL, or null for Amazon S3 in the region
/// @param authorities a PEM file with the CA certificates to trust, or null for Java's default
///     trust store
/// @param credentials an AWS credentials file, whose `default` profile is used; or null for the
///     environment variables `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`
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
