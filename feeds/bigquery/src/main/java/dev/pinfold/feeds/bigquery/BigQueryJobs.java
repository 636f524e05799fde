package dev.pinfold.feeds.bigquery;

import com.google.api.client.googleapis.json.GoogleJsonResponseException;
import com.google.api.client.http.FileContent;
import com.google.api.services.bigquery.Bigquery;
import com.google.api.services.bigquery.BigqueryRequest;
import com.google.api.services.bigquery.model.ErrorProto;
import com.google.api.services.bigquery.model.GetQueryResultsResponse;
import com.google.api.services.bigquery.model.Job;
import com.google.api.services.bigquery.model.JobConfiguration;
import com.google.api.services.bigquery.model.JobConfigurationQuery;
import com.google.api.services.bigquery.model.JobReference;
import com.google.api.services.bigquery.model.TableRow;
import dev.pinfold.base.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Runs BigQuery jobs in a project and waits for their results.
final class BigQueryJobs {
  private static final Duration JOB_TIMEOUT = Duration.ofHours(1);
  private static final Duration POLL_FIRST = Duration.ofMillis(100);
  private static final Duration POLL_MAX = Duration.ofSeconds(5);
  private static final int RETRIES = 3;
  private static final Duration RETRY_FIRST = Duration.ofMillis(500);
  private static final int TOO_MANY_REQUESTS = 429;
  private static final long PAGE_ROWS = 20_000;

  /// Receives the cells of a result row.
  @FunctionalInterface
  interface RowConsumer {
    void accept(List<String> cells) throws IOException;
  }

  /// Creates the request for one attempt, because an upload can be sent only once.
  @FunctionalInterface
  interface RequestFactory<T> {
    BigqueryRequest<T> create() throws IOException;
  }

  private final Bigquery client;
  private final String project;
  private final String dataset;

  BigQueryJobs(Bigquery client, String project, String dataset) {
    this.dataset = dataset;
    this.client = client;
    this.project = project;
  }

  /// Sends a request, and retries it after a temporary failure. An error response becomes a
  /// [Rejection].
  static <T> T send(RequestFactory<T> request) throws IOException {
    for (int retries = 0; ; retries++) {
      try {
        return request.create().setDisableGZipContent(true).execute();
      } catch (GoogleJsonResponseException e) {
        if (retries == RETRIES || !isTemporary(e)) {
          throw new Rejection(e);
        }
      } catch (IOException e) {
        if (retries == RETRIES || e instanceof InterruptedIOException) {
          throw new IOException("the request to BigQuery failed: " + e.getMessage(), e);
        }
      }
      sleep(Backoff.delay(RETRY_FIRST, POLL_MAX, retries));
    }
  }

  private static boolean isTemporary(GoogleJsonResponseException e) {
    return e.getStatusCode() >= HttpURLConnection.HTTP_INTERNAL_ERROR
        || e.getStatusCode() == TOO_MANY_REQUESTS
        || String.valueOf(e.getContent()).contains("rateLimitExceeded");
  }

  /// An error response, with a message of one line.
  static final class Rejection extends IOException {
    private static final long serialVersionUID = 1L;

    final int status;

    Rejection(GoogleJsonResponseException cause) {
      super(
          "BigQuery returned HTTP "
              + cause.getStatusCode()
              + ": "
              + (cause.getDetails() == null
                  ? cause.getStatusMessage()
                  : cause.getDetails().getMessage()),
          cause);
      this.status = cause.getStatusCode();
    }
  }

  private JobReference run(JobConfiguration configuration) throws IOException {
    Job job = job(configuration);
    return await(start(job, () -> client.jobs().insert(project, job)));
  }

  /// Starts a job, or finds it if an attempt whose response was lost has already started it.
  private Job start(Job job, RequestFactory<Job> insert) throws IOException {
    try {
      return send(insert);
    } catch (Rejection e) {
      if (e.status != HttpURLConnection.HTTP_CONFLICT) {
        throw e;
      }
      String location = send(() -> client.datasets().get(project, dataset)).getLocation();
      return poll(job.getJobReference().setLocation(location));
    }
  }

  /// Runs a load job whose data is a local file.
  void upload(JobConfiguration configuration, Path file) throws IOException {
    FileContent content = new FileContent("application/octet-stream", file.toFile());
    Job job = job(configuration);
    await(start(job, () -> client.jobs().insert(project, job, content)));
  }

  JobReference execute(String sql) throws IOException {
    return run(
        new JobConfiguration()
            .setQuery(new JobConfigurationQuery().setQuery(sql).setUseLegacySql(false)));
  }

  /// Runs a query whose result has no nulls.
  void select(String sql, RowConsumer consumer) throws IOException {
    JobReference job = execute(sql);
    String token = null;
    do {
      String pageToken = token;
      GetQueryResultsResponse page =
          send(
              () ->
                  client
                      .jobs()
                      .getQueryResults(project, job.getJobId())
                      .setLocation(job.getLocation())
                      .setMaxResults(PAGE_ROWS)
                      .setPageToken(pageToken));
      if (!Boolean.TRUE.equals(page.getJobComplete())) {
        throw new IOException("BigQuery returned no result for the job " + job.getJobId());
      }
      for (TableRow row : Objects.requireNonNullElse(page.getRows(), List.<TableRow>of())) {
        consumer.accept(row.getF().stream().map(cell -> cell.getV().toString()).toList());
      }
      token = page.getPageToken();
    } while (token != null);
  }

  /// The id prevents a second job if the request is repeated.
  private Job job(JobConfiguration configuration) {
    return new Job()
        .setJobReference(
            new JobReference().setProjectId(project).setJobId("pinfold_" + UUID.randomUUID()))
        .setConfiguration(
            configuration
                .setLabels(Map.of("application", "pinfold"))
                .setJobTimeoutMs(JOB_TIMEOUT.toMillis()));
  }

  private JobReference await(Job started) throws IOException {
    JobReference reference = started.getJobReference();
    long deadline = System.nanoTime() + JOB_TIMEOUT.toNanos();
    Job job = started;
    for (int polls = 0; !job.getStatus().getState().equals("DONE"); polls++) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "the BigQuery job " + reference.getJobId() + " did not finish within an hour");
      }
      sleep(Backoff.delay(POLL_FIRST, POLL_MAX, polls));
      job = poll(reference);
    }
    requireSuccess(job.getStatus().getErrorResult());
    return reference;
  }

  private Job poll(JobReference job) throws IOException {
    return send(() -> client.jobs().get(project, job.getJobId()).setLocation(job.getLocation()));
  }

  private static void sleep(Duration delay) throws InterruptedIOException {
    try {
      Thread.sleep(delay);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for BigQuery");
    }
  }

  private static void requireSuccess(@Nullable ErrorProto error) throws IOException {
    if (error != null) {
      throw new IOException("a BigQuery job failed: " + error.getMessage());
    }
  }
}
