# shellcheck shell=dash
# Sourced by ./pinfold and by the installed command: how Java is started. Plain sh, as that is quicker than bash.
#
# launch JAVA_HOME FOLDER [ARGUMENTS]     runs the pinfold.jar in the folder, in the place of the shell
# archive_classes JAVA_HOME FOLDER [WORDS]  makes short commands quick: see there

# Prints where the archive of a jar's classes is for that Java, or would be.
classes_of() {
  while IFS='"' read -r name value _; do
    [ "$name" != JAVA_VERSION= ] || version=$value
  done <"$1/release"
  printf '%s/classes-%s.jsa' "$2" "$version"
}

# Most of the time of a short command is the loading of its classes. This stores them as Java has them in memory. Java
# itself refuses the archive if a jar has changed. WORDS are a command whose classes are stored in the place of those of --help.
archive_classes() {
  archive=$(classes_of "$1" "$2")
  (
    # Of two commands in a pipe one makes it, and the other does without.
    if command -v flock >/dev/null && ! flock -n 9; then exit; fi
    # What most commands load; nothing listens on port 0.
    for words in 'pin ls --host http://127.0.0.1:0' 'plan --pins 1k --json' "${3:---help}"; do
      # shellcheck disable=SC2086
      "$1/bin/java" -Xshare:auto -XX:DumpLoadedClassList="$archive.list" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        --enable-native-access=ALL-UNNAMED -jar "$2/pinfold.jar" $words
      # picocli is compiled for Java 5: its classes can be stored as long as nothing that is resolved beforehand needs them.
      grep -v -e '^@cp' -e '^@lambda-proxy.*picocli' -e source: "$archive.list" | sed 's/ id: [0-9]*//' >>"$archive.names"
    done
    "$1/bin/java" -Xshare:dump -XX:SharedClassListFile="$archive.names" -XX:SharedArchiveFile="$archive.new" \
      -XX:+UseG1GC --enable-native-access=ALL-UNNAMED -cp "$2/pinfold.jar"
    rm -f "$archive.list" "$archive.names"
    # An empty one is as good as none, and keeps the next command from trying again.
    mv "$archive.new" "$archive" || : >"$archive"
  ) 9>"$2/.classes-lock" >/dev/null 2>&1 </dev/null
}

launch() {
  java_home=$1 folder=$2 command=${3:-} tuned=
  shift 2
  archive=$(classes_of "$java_home" "$folder")
  # From the last option to the first: of two that disagree Java takes the last, so the operator's come behind ours. They are
  # words, so they are not quoted.
  # shellcheck disable=SC2086
  set -- ${PINFOLD_JAVA_OPTS:-} -jar "$folder/pinfold.jar" "$@"
  less_inlining='-XX:FreqInlineSize=80 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=6'
  # shellcheck disable=SC2086
  case "$command" in
    # The reasons for all of these are in docs/adr/0003-virtual-machine.md.
    serve | demo)
      set -- -Xmx512m -Djdk.virtualThreadScheduler.parallelism=16 -XX:CICompilerCount=12 -XX:-UseDynamicNumberOfCompilerThreads \
        $less_inlining -XX:TrimNativeHeapInterval=60000 "$@"
      tuned='-XX:+UseG1GC -Xms96m -XX:G1PeriodicGCInterval=60000'
      ;;
    agent) set -- -Xmx512m -Djdk.virtualThreadScheduler.parallelism=16 "$@" ;;
    load)
      set -- $less_inlining "$@"
      tuned='-XX:+UseParallelGC -XX:ErgoHeapSizeLimit=3g'
      ;;
    import | export | restore | backup | migrate | events | db | zfs) set -- -XX:+UseSerialGC "$@" ;;
    # What lives for a fraction of a second does not earn back what optimizing costs.
    *) set -- -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData "$@" ;;
  esac
  if [ -n "$tuned" ]; then
    # Java knows this option on Linux only.
    if [ -d /sys/kernel/mm/transparent_hugepage ]; then set -- -XX:+UseTransparentHugePages "$@"; fi
    # Java refuses two collectors, and a larger heap wants the one that Java chooses. A file of options may name either.
    # shellcheck disable=SC2086
    case "${PINFOLD_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
      *-XX:+Use*GC* | *GCTimeRatio* | *-Xm* | *HeapSize* | *RAM* | *@* | *OptionsFile* | *Flags=*) ;;
      *) set -- $tuned "$@" ;;
    esac
  fi
  if [ ! "$archive" -nt "$folder/pinfold.jar" ] && [ -w "$folder" ]; then
    case "$command" in
      # Who starts a server waits for longer things.
      serve | demo | agent) ;;
      *)
        [ ! -t 2 ] || echo 'pinfold: preparing short commands, once' >&2
        archive_classes "$java_home" "$folder" || true
        ;;
    esac
  fi
  if [ "$archive" -nt "$folder/pinfold.jar" ]; then set -- -XX:SharedArchiveFile="$archive" "$@"; fi

  # Java reads arguments and names of files by the locale; cron, systemd and containers often have one without letters beyond ASCII.
  case "$(locale charmap 2>/dev/null)" in
    *UTF-8* | *utf8*) ;;
    *) export LC_ALL=C.UTF-8 ;;
  esac
  # Progress is shown on a terminal only, and Java cannot tell whether standard error is one.
  terminal=false
  if [ -t 2 ]; then terminal=true; fi
  # Nor how wide it is.
  if [ -t 1 ] && size=$(stty size <&1 2>/dev/null); then set -- -Dpinfold.columns="${size#* }" "$@"; fi
  # Packages have native libraries unpacked.
  if [ -d "$folder/native" ]; then set -- -Djava.library.path="$folder/native" "$@"; fi
  # Warnings of Java must not reach a pipe. Netty, below the driver for Cassandra, reaches memory in a way that Java warns of.
  exec "$java_home/bin/java" -Dpinfold.stderr.terminal=$terminal --enable-native-access=ALL-UNNAMED \
    --sun-misc-unsafe-memory-access=allow -Xlog:disable -Xlog:all=error,aot*=off,cds*=off:stderr "$@"
}
