package dev.pinfold.node.config;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.ApiSecret;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.SecretFiles;
import dev.pinfold.node.config.value.UnsuitableValueException;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The configuration of the IPFS daemon that the APIs call directly.
/// @param addApi the RPC API for adding content, resolving paths and garbage collection; null if
///     not configured
/// @param addAuthorization the `Authorization` header for that API; null if it needs no credentials
/// @param localPeer the ID or name of the peer that `local=true` refers to; null for the peer of
///     that daemon
/// @param gatewayUrl the base URL of links to uploaded content; null if not configured
/// @param spoolBytes the disk budget for uploads in progress; 0 if not configured
public record IpfsConfig(
    @Nullable URI addApi,
    @Nullable Secret addAuthorization,
    @Nullable String localPeer,
    @Nullable URI gatewayUrl,
    long spoolBytes) {

  /// Returns the value of the `Authorization` header for the daemon, or null if none is needed.
  public @Nullable String authorizationHeader() {
    return addAuthorization == null ? null : addAuthorization.text();
  }

  static IpfsConfig read(ConfigReader reader) {
    Long spoolBytes = reader.get(Settings.IPFS_SPOOL_BYTES);
    return new IpfsConfig(
        reader.get(Settings.IPFS_ADD_API),
        reader.load(Settings.IPFS_ADD_AUTHORIZATION_FILE, IpfsConfig::authorization),
        reader.get(Settings.IPFS_LOCAL_PEER),
        reader.get(Settings.IPFS_GATEWAY_URL),
        spoolBytes == null ? 0 : spoolBytes);
  }

  private static Secret authorization(Path file) {
    Secret secret = SecretFiles.token(file);
    try {
      return new Secret(ApiSecret.header(secret.text()));
    } catch (ProblemException e) {
      throw new UnsuitableValueException(
          file + " does not contain an AuthSecret, such as bearer:TOKEN or basic:USER:PASSWORD");
    }
  }
}
