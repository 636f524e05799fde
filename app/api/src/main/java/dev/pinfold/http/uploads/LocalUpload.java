package dev.pinfold.http.uploads;

import dev.pinfold.base.Disk;
import dev.pinfold.http.form.Arrival;
import dev.pinfold.http.form.Spool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This server's state of an unfinished upload: its spool space, its file, and the one request or
/// background task that may work on it.
///
/// No lock is held while a client is read. A new `PATCH` replaces the previous writer at once, so a
/// stale connection blocks nothing. Thread-safe.
final class LocalUpload {

  private final PartDirectory parts;
  private final Spool.Claim claim;
  private String name;

  /// Open only while there is a writer.
  private @Nullable PartFile file;

  private @Nullable Object writer;

  /// The synced length while the file is closed; -1 if it must be read from the file.
  private long offset = -1;

  /// The progress that the first task may follow.
  private final Arrival arrival = new Arrival();

  private @Nullable Task task;

  /// The threads of the task, and of an abandoned one that it may be waiting for.
  private final List<Thread> threads = new ArrayList<>();

  private volatile boolean closed;

  LocalUpload(PartDirectory parts, String name, Spool.Claim claim) {
    this.parts = parts;
    this.name = name;
    this.claim = claim;
    claim.written(Math.max(0, parts.path(name).toFile().length() - PartFile.HEADER_BYTES));
  }

  /// Continues with another file.
  synchronized void switchTo(String other) {
    if (!other.equals(name)) {
      arrival.abandon();
      release(writer);
      name = other;
      offset = -1;
    }
  }

  /// Syncs the bytes that have arrived, and returns their number.
  synchronized long offset() {
    if (closed) {
      throw UploadErrors.pending("the upload has just ended or moved to another server");
    }
    try {
      if (file != null) {
        return file.sync();
      }
      if (offset < 0) {
        try (PartFile opened = PartFile.open(parts.path(name))) {
          offset = opened.length();
        }
        claim.written(offset);
      }
      return offset;
    } catch (IOException e) {
      throw Disk.failure(e, "sync the file of an upload");
    }
  }

  /// Replaces the writer, and returns the new one. The caller must [#release] it.
  ///
  /// @throws FailureException 409 unless `at` is the current offset
  synchronized Object acquire(long at) {
    long current = offset();
    if (at != current) {
      throw UploadErrors.wrongOffset(current);
    }
    try {
      file = file == null ? PartFile.open(parts.path(name)) : file;
    } catch (IOException e) {
      throw Disk.failure(e, "open the file of an upload");
    }
    arrival.advance(current);
    writer = new Object();
    return writer;
  }

  /// @throws FailureException 409 if the writer has been replaced
  synchronized void append(Object caller, byte[] bytes, int count) {
    if (file == null || !caller.equals(writer)) {
      throw UploadErrors.wrongOffset(offset());
    }
    try {
      file.append(bytes, count);
      claim.written(file.length());
      arrival.advance(file.length());
    } catch (IOException e) {
      throw Disk.failure(e, "write to the file of an upload");
    }
  }

  /// Syncs and closes the file, unless the writer has been replaced.
  synchronized void release(@Nullable Object caller) {
    if (file == null || !Objects.equals(caller, writer)) {
      return;
    }
    try (PartFile open = file) {
      file = null;
      writer = null;
      offset = -1;
      offset = open.sync();
    } catch (IOException e) {
      throw Disk.failure(e, "sync the file of an upload");
    }
  }

  /// A background task that knows whether a request has received its failure.
  private static final class Task extends FutureTask<Boolean> {
    private final boolean early;
    private volatile boolean reported;

    Task(Runnable work, boolean early) {
      super(work, true);
      this.early = early;
    }

    @Override
    public Boolean get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      try {
        return super.get(timeout, unit);
      } catch (ExecutionException e) {
        reported = true;
        throw e;
      }
    }
  }

  /// Starts a task that follows the bytes while they arrive, and that [#complete] adopts. Each
  /// attempt reads the file from its start, so there is at most one.
  synchronized void startEarly(Consumer<Arrival> work) {
    if (task == null && arrival.isOpen()) {
      Task _ = start(new Task(() -> work.accept(arrival), true));
    }
  }

  /// Runs [#inBackground] once all bytes have arrived, unless the early task is still following.
  synchronized Future<?> complete(Runnable work) {
    arrival.complete();
    return inBackground(work);
  }

  /// Starts a background task unless one is running, and returns the running task. The task
  /// outlives its request, so a client with a short timeout does not restart it forever. If it
  /// fails between two requests, the second one receives the failure.
  synchronized Future<?> inBackground(Runnable work) {
    if (closed) {
      throw UploadErrors.pending("the upload has just ended or moved to another server");
    }
    boolean abandoned = arrival.abandon();
    if (task != null
        && task.state() != Future.State.SUCCESS
        && !task.reported
        && !(task.early && abandoned)) {
      return task;
    }
    threads.removeIf(thread -> !thread.isAlive());
    List<Thread> previous = List.copyOf(threads);
    return start(
        new Task(
            () -> {
              await(previous);
              work.run();
            },
            false));
  }

  private Task start(Task next) {
    task = next;
    threads.add(Thread.ofPlatform().name("resumable-upload").daemon().start(next));
    return next;
  }

  private static void await(List<Thread> others) {
    try {
      for (Thread other : others) {
        other.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized boolean isBusy() {
    return task != null && !task.isDone();
  }

  boolean isClosed() {
    return closed;
  }

  /// Rejects further writes and frees the spool space. The file stays.
  synchronized void close() {
    closed = true;
    arrival.abandon();
    claim.close();
    release(writer);
  }

  /// Interrupts the background tasks, and waits for them.
  void stopTask() {
    List<Thread> running;
    synchronized (this) {
      running = List.copyOf(threads);
    }
    running.forEach(Thread::interrupt);
    await(running);
  }
}
