package dev.pinfold.http.uploads;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Query;
import dev.pinfold.http.cluster.RequestSource;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.form.CountingStream;
import dev.pinfold.http.form.FormConverter;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Services;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.function.LongConsumer;

/// A form that is sent to a signed URL. It uses up the URL only when nothing is left to do but to
/// request its pins, so a failed upload can be repeated.
final class SignedForm extends RequestSource {

  /// The bytes by which the headers and boundaries of a form may exceed the URL's limit.
  private static final long OVERHEAD_BYTES = 1 << 20;

  private final Services services;
  private final UploadUrls.Url url;
  private final UploadSettings settings;
  private final Instant started;
  private long contentBytes;
  private long bodyBytes;
  private boolean claimed;

  SignedForm(Exchange exchange, UploadUrls.Url url, Services services) {
    super(exchange, 0);
    this.services = services;
    this.url = url;
    this.settings = url.grant().settings();
    this.started = services.clock().instant();
  }

  List<Root> upload(UploadHandler handler) {
    check(length() - OVERHEAD_BYTES);
    try {
      return handler.upload(
          this,
          () -> url.grant().requireOwner(services.owners()),
          settings.content(),
          settings.name());
    } catch (ProblemException e) {
      if (claimed && Uploads.isRejection(e.problem())) {
        RecordKind.UPLOADS.remove(services.registry(), url.id());
      }
      throw e;
    }
  }

  private void check(long bytes) {
    if (bytes > url.bytesMax()) {
      throw UploadErrors.tooLarge("bytes for this URL (bytes_max)", url.bytesMax());
    }
  }

  @Override
  public Query query() {
    return settings.query();
  }

  @Override
  protected InputStream body() {
    return new CountingStream(
        super.body(),
        count -> {
          bodyBytes += count;
          check(bodyBytes - OVERHEAD_BYTES);
        });
  }

  @Override
  public void convert(FormConverter converter, FormConverter.Copier copier, OutputStream out)
      throws IOException {
    LongConsumer count =
        bytes -> {
          contentBytes += bytes;
          check(contentBytes);
        };
    super.convert(
        converter,
        (name, content, copy) -> copier.copy(name, new CountingStream(content, count), copy),
        out);
  }

  @Override
  public void beforePinning(List<Root> roots) {
    Instant now = services.clock().instant();
    // The record of a use that began after this one could have been deleted by now.
    if (now.isAfter(started.plus(UploadRecord.LIFETIME))) {
      throw UploadErrors.expired();
    }
    claimed =
        new UploadRecord(
                url.id(),
                url.grant(),
                UploadSecrets.random(),
                0,
                "",
                PartDirectory.newName(url.id()),
                now.plus(UploadRecord.LIFETIME),
                null,
                new UploadRecord.Ended())
            .insert(services.registry());
    if (!claimed) {
      throw UploadErrors.used();
    }
  }
}
