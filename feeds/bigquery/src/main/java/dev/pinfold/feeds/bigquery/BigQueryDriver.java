package dev.pinfold.feeds.bigquery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.api.client.http.HttpRequestInitializer;
import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.services.bigquery.Bigquery;
import com.google.api.services.bigquery.BigqueryScopes;
import com.google.api.services.bigquery.model.DatasetReference;
import com.google.auth.http.HttpCredentialsAdapter;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.ServiceAccountCredentials;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.Warehouse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;

/// Connects to `bigquery://PROJECT/DATASET`, with the optional parameters `location` and
/// `endpoint`.
public final class BigQueryDriver implements Warehouse.Driver {
  /// Called by the service loader.
  public BigQueryDriver() {}

  @Override
  public Warehouse connect(Remote remote, Row.Kind kind, boolean defaultCredentials)
      throws IOException {
    URI url = remote.url();
    Map<String, String> parameters = parameters(url);
    HttpRequestInitializer login = login(remote, defaultCredentials);
    Bigquery.Builder client =
        new Bigquery.Builder(
                new NetHttpTransport(),
                GsonFactory.getDefaultInstance(),
                request -> {
                  login.initialize(request);
                  request
                      .setConnectTimeout((int) Remote.CONNECTING.toMillis())
                      .setReadTimeout((int) Remote.CALLING.toMillis());
                })
            .setApplicationName("pinfold");
    if (parameters.containsKey("endpoint")) {
      client.setRootUrl(parameters.get("endpoint"));
    }
    DatasetReference dataset =
        new DatasetReference()
            .setProjectId(url.getAuthority())
            .setDatasetId(url.getPath().substring(1));
    return new BigQueryWarehouse(client.build(), dataset, parameters.get("location"), kind);
  }

  private static Map<String, String> parameters(URI url) {
    Map<String, String> parameters = new HashMap<>();
    if (url.getQuery() != null) {
      for (String pair : url.getQuery().split("&", -1)) {
        String[] parts = pair.split("=", 2);
        parameters.put(parts[0], parts[1]);
      }
    }
    return parameters;
  }

  /// Application Default Credentials query the metadata service, so they are never a fallback.
  private static HttpRequestInitializer login(Remote remote, boolean defaultCredentials)
      throws IOException {
    String key = remote.secret();
    if (key == null && !defaultCredentials) {
      return _ -> {};
    }
    GoogleCredentials credentials =
        key == null ? GoogleCredentials.getApplicationDefault() : serviceAccount(key);
    return new HttpCredentialsAdapter(credentials.createScoped(BigqueryScopes.BIGQUERY));
  }

  private static GoogleCredentials serviceAccount(String key) throws IOException {
    try {
      return ServiceAccountCredentials.fromStream(new ByteArrayInputStream(key.getBytes(UTF_8)));
    } catch (IOException | RuntimeException _) {
      // Omit the cause, which may quote the key.
      throw new IOException(
          "the secret file is not a service account key: create a key of type JSON for the"
              + " account, and use that file unchanged");
    }
  }
}
