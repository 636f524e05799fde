package dev.pinfold.node.feeds;

import dev.pinfold.backup.targets.AwsCredentialSource;
import dev.pinfold.feeds.HttpLink;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/// Signs requests to Amazon OpenSearch Service with AWS Signature Version 4.
///
/// Thread-safe.
final class SigV4Authorizer implements HttpLink.Authorizer {
  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final AwsCredentialSource credentials;
  private final String region;

  /// @param credentials closed with this authorizer
  SigV4Authorizer(AwsCredentialSource credentials, String region) {
    this.credentials = credentials;
    this.region = region;
  }

  @Override
  public Map<String, String> headers(String method, URI uri, byte[] body) throws IOException {
    AwsCredentials identity;
    try {
      identity = credentials.resolveCredentials();
    } catch (SdkException e) {
      throw new IOException("cannot obtain AWS credentials: " + e.rawMessage(), e);
    }

    SdkHttpRequest request =
        SdkHttpRequest.builder().method(SdkHttpMethod.fromValue(method)).uri(uri).build();
    Map<String, String> headers = new HashMap<>();
    signer
        .sign(
            signing ->
                signing
                    .identity(identity)
                    .request(request)
                    .payload(ContentStreamProvider.fromByteArrayUnsafe(body))
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "es")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, region))
        .request()
        .forEachHeader((name, values) -> headers.put(name, values.getFirst()));
    // The HTTP client sets this header itself.
    headers.remove("Host");
    return headers;
  }

  @Override
  public void close() {
    credentials.close();
  }
}
