package dev.pinfold.cli.client;

import java.util.List;

/// The server APIs that commands call.
enum Api {
  CLUSTER("the IPFS Cluster API", "Pinfold, as IPFS Cluster", "--host", "PINFOLD_HOST", 9094),
  ADMIN("the admin API", "Pinfold", "--admin", "PINFOLD_ADMIN", 9096);

  private final String words;
  private final String title;
  private final String option;
  private final String variable;
  private final int port;

  Api(String words, String title, String option, String variable, int port) {
    this.words = words;
    this.title = title;
    this.option = option;
    this.variable = variable;
    this.port = port;
  }

  /// The name used in messages.
  String words() {
    return words;
  }

  /// The title in the API's OpenAPI document.
  String title() {
    return title;
  }

  /// The option that sets the address.
  String option() {
    return option;
  }

  /// The environment variable that sets the address.
  String variable() {
    return variable;
  }

  /// The options that supply credentials, with the preferred one first.
  List<String> credentialOptions() {
    return this == ADMIN ? List.of("--token-file") : List.of("--credentials-file", "--basic-auth");
  }

  /// The environment variables that supply credentials.
  List<String> credentialVariables() {
    return this == ADMIN
        ? List.of("PINFOLD_TOKEN_FILE")
        : List.of("PINFOLD_CREDENTIALS_FILE", "CLUSTER_CREDENTIALS");
  }

  /// The default port.
  int port() {
    return port;
  }
}
