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
  private static final long PAGE_ROWS = 20_000;

  /// Receives the cells of a result row.
  @FunctionalInterface
  interface RowConsumer {
    void accept(List<String> cells) throws IOException;
  }

  private final Bigquery client;
  private final String project;

  BigQueryJobs(Bigquery client, String project) {
    this.client = client;
    this.project = project;
  }

  /// Sends a request. An error response becomes a [Rejection].
  static <T> T send(BigqueryRequest<T> request) throws IOException {
    try {
      return request.setDisableGZipContent(true).execute();
    } catch (GoogleJsonResponseException e) {
      throw new Rejection(e);
    } catch (IOException e) {
      throw new IOException("the request to BigQuery failed: " + e.getMessage(), e);
    }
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

  JobReference run(JobConfiguration configuration) throws IOException {
    return await(send(client.jobs().insert(project, job(configuration))));
  }

  /// Runs a load job whose data is a local file.
  void upload(JobConfiguration configuration, Path file) throws IOException {
    FileContent content = new FileContent("application/octet-stream", file.toFile());
    await(send(client.jobs().insert(project, job(configuration), content)));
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
      GetQueryResultsResponse page =
          send(
              client
                  .jobs()
                  .getQueryResults(project, job.getJobId())
                  .setLocation(job.getLocation())
                  .setMaxResults(PAGE_ROWS)
                  .setPageToken(token));
      if (!Boolean.TRUE.equals(page.getJobComplete())) {
        throw new IOException("BigQuery returned no result for the job " + job.getJobId());
      }
      for (TableRow row : Objects.requireNonNullElse(page.getRows(), List.<TableRow>of())) {
        consumer.accept(row.getF().stream().map(cell -> cell.getV().toString()).toList());
      }
      token = page.getPageToken();
    } while (token != null);
  }

  /// The id prevents a second job if the HTTP client repeats the request.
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
      try {
        Thread.sleep(Backoff.delay(POLL_FIRST, POLL_MAX, polls));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for a BigQuery job");
      }
      job =
          send(
              client
                  .jobs()
                  .get(project, reference.getJobId())
                  .setLocation(reference.getLocation()));
    }
    requireSuccess(job.getStatus().getErrorResult());
    return reference;
  }

  private static void requireSuccess(@Nullable ErrorProto error) throws IOException {
    if (error != null) {
      throw new IOException("a BigQuery job failed: " + error.getMessage());
    }
  }
}
