package dev.pinfold.cli.client;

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

  /// The default port.
  int port() {
    return port;
  }
}
