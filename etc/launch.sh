# shellcheck shell=dash
# Sourced by ./pinfold and by the installed command: starts the JVM. Written in POSIX sh, which starts faster than bash.
#
# launch JAVA_HOME FOLDER [ARGUMENTS]   replaces the shell with FOLDER/pinfold.jar
# archive_commands JAVA_HOME FOLDER     creates the ahead-of-time (AOT) cache of the agent and of short commands
# archive_server JAVA_HOME FOLDER       creates the AOT cache of the server

# Without this value, Jetty starts the JMX server to look it up. It only pads Jetty's queues.
jetty_padding=-Dorg.eclipse.jetty.util.referencesPerCacheLine=16

# Sets $archive to the path of the cache named $3 for the Java in $1 and the jar in $2. Succeeds if that cache is current.
#
# JDK 25.0.3 runs the cached classes even after a jar has changed (JDK-8377932). A cache therefore has the modification time
# of the newest jar, $newest, and any other time marks it as stale. An unpacked upgrade can be older than the cache.
find_archive() {
  while IFS='"' read -r name value _; do
    [ "$name" != JAVA_VERSION= ] || version=$value
  done <"$1/release"
  archive=$2/$3-$version.aot newest=$2/pinfold.jar
  for library in "$2"/lib/*.jar; do
    [ ! "$library" -nt "$newest" ] || newest=$library
  done
  [ -f "$archive" ] && [ ! "$archive" -nt "$newest" ] && [ ! "$archive" -ot "$newest" ]
}

# Converts picocli in the folder $2 to a class file version that the cache can store. The packages ship it converted.
upgrade_picocli() {
  "$1/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$2/pinfold.jar" dev.pinfold.cli.ClassVersionUpgrade "$2"/lib/picocli-*.jar
}

# A short command and a server's startup spend most of their time loading and linking classes, which the cache avoids. This
# creates the cache named $3 from the training run $4, unless it is current.
archive_classes() (
  folder=$(cd "$2" && pwd) java_home=$(cd "$1" && pwd)
  # The cache has no secrets, and serves all users of the installation.
  umask 022
  exec 9>"$folder/.classes-lock"
  # If two commands start together, one creates the cache and the other runs without it.
  if command -v flock >/dev/null && ! flock -n 9; then exit; fi
  if find_archive "$java_home" "$folder" "$3"; then exit; fi
  exec >"$folder/$3.log" 2>&1 </dev/null
  scratch=$(mktemp -d) && cd "$scratch" || exit
  upgrade_picocli "$java_home" "$folder" || true
  find_archive "$java_home" "$folder" "$3" || touch -r "$newest" build
  # The empty environment keeps the operator's settings away from this run. An empty cache stops the next command from retrying.
  env -i LC_ALL=C.UTF-8 "$java_home/bin/java" -XX:AOTCacheOutput="$archive.new" -XX:+UseG1GC -Xmx512m -XX:TieredStopAtLevel=1 \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining -XX:-AOTAdapterCaching -Djava.library.path="$folder/native" \
    "$jetty_padding" --enable-native-access=ALL-UNNAMED -cp "$folder/pinfold.jar" dev.pinfold.cli.CacheTraining "$4" || : >"$archive.new"
  touch -r build "$archive.new" && mv -f "$archive.new" "$archive"
  rm -rf "$scratch" "$archive.new.config"
)

# The server's classes stay out of this cache, because every cached class costs time and memory.
archive_commands() {
  set -- "$1" "$2" "$2"/lib/pinfold-http-kernel-*.jar
  # The agent package lacks the libraries of the other commands.
  if [ -f "$3" ]; then archive_classes "$1" "$2" classes commands; else archive_classes "$1" "$2" classes agent; fi
}

archive_server() { archive_classes "$1" "$2" classes-server server; }

# Sets $heap to the default heap limit, unless one of the JVM options $@ or of the files that they name sets a limit.
default_heap() {
  heap=-Xmx512m
  for option; do
    case "$option" in
      @*) option=$(sed 's/#.*//' "${option#@}" || true) ;;
      -XX:VMOptionsFile=* | -XX:Flags=*) option=$(sed 's/#.*//' "${option#*=}" || true) ;;
    esac
    case "$option" in *-Xmx* | *MaxHeapSize* | *MaxRAM*) heap= ;; esac
  done
}

launch() {
  java_home=$1 folder=$2 command=${3:-} tuned=
  shift 2
  overrides="${PINFOLD_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  # Options are prepended. Of two conflicting options the JVM uses the last, so the operator's options override the defaults.
  # The variable is unquoted because it contains several options.
  # shellcheck disable=SC2086
  set -- ${PINFOLD_JAVA_OPTS:-} -jar "$folder/pinfold.jar" "$@"
  # shellcheck disable=SC2086
  default_heap $overrides
  # The JVM rejects two collectors. A health check runs with the options of its container's server.
  case "$overrides" in *-XX:+Use*GC*) serial= ;; *) serial=-XX:+UseSerialGC ;; esac
  # Under a read-only root, commands keep temporary files in the working directory. A server uses its data directory.
  case "$command $overrides" in
    serve\ * | demo\ * | *java.io.tmpdir*) ;;
    *) [ -w /tmp ] || set -- -Djava.io.tmpdir="$PWD" "$@" ;;
  esac
  less_inlining='-XX:FreqInlineSize=80 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=6'
  # shellcheck disable=SC2086
  case "$command" in
    # The reasons for all of these are in docs/adr/0003-virtual-machine.md.
    serve | demo)
      set -- $heap -Djdk.virtualThreadScheduler.parallelism=16 -XX:CICompilerCount=12 -XX:-UseDynamicNumberOfCompilerThreads \
        -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 \
        -XX:Tier4BackEdgeThreshold=400000 $less_inlining -XX:TrimNativeHeapInterval=60000 "$jetty_padding" "$@"
      tuned='-XX:+UseG1GC -Xms64m -XX:G1HeapRegionSize=8m -XX:G1PeriodicGCInterval=60000'
      ;;
    agent | follow)
      set -- $heap -Djdk.virtualThreadScheduler.parallelism=16 -XX:CICompilerCount=2 -XX:CompileCommand=quiet \
        '-XX:CompileCommand=MaxNodeLimit,*::*,1' '-XX:CompileCommand=MaxNodeLimit,sun.security.provider.*::*,80000' \
        -XX:+UnlockDiagnosticVMOptions -XX:-C1ProfileBranches -XX:-C1ProfileCalls -XX:-C1ProfileVirtualCalls \
        -XX:-C1ProfileInlinedCalls -XX:-C1ProfileCheckcasts \
        -XX:TrimNativeHeapInterval=60000 "$@"
      tuned='-XX:+UseSerialGC -Xms12m -Xmn6m'
      ;;
    load)
      set -- $less_inlining "$@"
      tuned='-XX:+UseParallelGC -XX:ErgoHeapSizeLimit=3g'
      # This option exists on Linux only.
      if [ -d /sys/kernel/mm/transparent_hugepage ]; then set -- -XX:+UseTransparentHugePages "$@"; fi
      ;;
    import | export | restore | backup | migrate | events | db | zfs | cql) set -- $serial "$@" ;;
    # Short commands do not benefit from the optimizing JIT compiler.
    *) set -- $serial -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 "$@" ;;
  esac
  if [ -n "$tuned" ]; then
    # Skip the tuning if the operator may have chosen a collector (the JVM rejects two) or a heap size, also in an options file.
    # shellcheck disable=SC2086
    case "$overrides" in
      *-XX:+Use*GC* | *GCTimeRatio* | *-Xm* | *HeapSize* | *RAM* | *@* | *OptionsFile* | *Flags=*) ;;
      *) set -- $tuned "$@" ;;
    esac
  fi
  if [ "$command" = init ] && [ -w "$folder" ] && ! find_archive "$java_home" "$folder" classes-server; then
    [ ! -t 2 ] || echo "pinfold: creating a class archive to speed up the server's startup" >&2
    archive_server "$java_home" "$folder" || true
  fi
  case "$command" in
    # Creating a cache would delay the start of a service by more than it saves.
    serve | demo) find_archive "$java_home" "$folder" classes-server || archive= ;;
    agent | follow) find_archive "$java_home" "$folder" classes || archive= ;;
    *)
      if ! find_archive "$java_home" "$folder" classes; then
        if [ -w "$folder" ]; then
          [ ! -t 2 ] || echo 'pinfold: creating a class archive to speed up later commands' >&2
          archive_commands "$java_home" "$folder" || true
        fi
        find_archive "$java_home" "$folder" classes || archive=
      fi
      ;;
  esac
  case "$overrides" in
    # The JVM rejects a cache together with an option for class data sharing, which can also be in an options file.
    *-Xshare* | *Shared* | *ArchiveClasses* | *ClassList* | *@* | *OptionsFile* | *Flags=*) ;;
    *) [ ! -s "$archive" ] || set -- -XX:AOTCache="$archive" -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining "$@" ;;
  esac
  # Without this name, the first connection opens every jar in search of another provider.
  if [ -d /proc/sys/fs/epoll ]; then set -- -Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.EPollSelectorProvider "$@"; fi

  # Java decodes arguments and file names with the locale's charset, which is often ASCII under cron, systemd and containers.
  case "$(locale charmap 2>/dev/null)" in
    *UTF-8* | *utf8*) ;;
    *) export LC_ALL=C.UTF-8 ;;
  esac
  # Progress is shown on a terminal only, and Java cannot tell whether standard error is one.
  terminal=false
  if [ -t 2 ]; then terminal=true; fi
  # Java cannot determine the terminal's width either.
  if [ -t 1 ] && size=$(stty size <&1 2>/dev/null); then set -- -Dpinfold.columns="${size#* }" "$@"; fi
  # The build has extracted the native libraries. Without a path, zstd-jni prefers the one in its jar.
  for library in "$folder"/native/libzstd-jni*.so; do
    [ ! -f "$library" ] || set -- -Djava.library.path="$folder/native" -DZstdNativePath="$library" "$@"
  done
  # JVM warnings must not reach standard output. Netty, which the Cassandra driver uses, needs sun.misc.Unsafe.
  exec "$java_home/bin/java" -Dpinfold.stderr.terminal=$terminal --enable-native-access=ALL-UNNAMED \
    --sun-misc-unsafe-memory-access=allow -Xlog:disable -Xlog:all=error,aot*=off,cds*=off:stderr "$@"
}
