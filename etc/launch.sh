# shellcheck shell=dash
# Sourced by ./pinfold and by the installed command: starts the JVM. Written in POSIX sh, which starts faster than bash.
#
# launch JAVA_HOME FOLDER [ARGUMENTS]   replaces the shell with FOLDER/pinfold.jar
# archive_commands JAVA_HOME FOLDER     creates the class data sharing (CDS) archive of the agent and of short commands
# archive_server JAVA_HOME FOLDER       creates the CDS archive of the server

# Prints the path of the CDS archive named $3 for the Java in $1 and the jar in $2.
classes_of() {
  while IFS='"' read -r name value _; do
    [ "$name" != JAVA_VERSION= ] || version=$value
  done <"$1/release"
  printf '%s/%s-%s.jsa' "$2" "$3" "$version"
}

# A short command and a server's startup spend most of their time loading classes, which a CDS archive avoids. The JVM rejects
# the archive if a jar has changed. The arguments after the archive's name are the commands whose classes it contains.
archive_classes() (
  java=$1/bin/java jar=$(cd "$2" && pwd)/pinfold.jar
  archive=$(classes_of "$1" "${jar%/*}" "$3")
  exec 9>"$2/.classes-lock" >/dev/null 2>&1 </dev/null
  shift 3
  # If two commands start together, one creates the archive and the other runs without it.
  if command -v flock >/dev/null && ! flock -n 9; then exit; fi
  scratch=$(mktemp -d) && cd "$scratch" || exit
  for words in "$@"; do
    # The empty environment keeps the operator's settings and profiles away from these runs.
    # shellcheck disable=SC2086
    env -i XDG_CONFIG_HOME="$scratch" "$java" -Xshare:auto -XX:DumpLoadedClassList=list -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
      -Djava.library.path="${jar%/*}/native" --enable-native-access=ALL-UNNAMED -jar "$jar" $words || true
    # picocli is compiled for Java 5: its classes can be archived only if no pre-resolved entry refers to them.
    grep -v -e '^@cp' -e '^@lambda-proxy.*picocli' -e source: list | sed 's/ id: [0-9]*//' >>names
  done
  "$java" -Xshare:dump -XX:SharedClassListFile=names -XX:SharedArchiveFile="$archive.new" -XX:+UseG1GC \
    --enable-native-access=ALL-UNNAMED -cp "$jar" || true
  rm -rf "$scratch"
  # The JVM ignores an empty archive, and its presence stops the next command from retrying.
  mv "$archive.new" "$archive" || : >"$archive"
)

# Nothing listens on port 0. The server's classes stay out of this archive, because every mapped class costs memory.
archive_commands() {
  archive_classes "$1" "$2" classes 'plan --pins 1k --json' --help 'agent --help' \
    'pin ls QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn --host http://127.0.0.1:0'
}

archive_server() {
  any=127.0.0.1:0
  archive_classes "$1" "$2" classes-server \
    "demo --simulated --exit --cluster-listen $any --pinning-listen $any --admin-listen $any"
}

launch() {
  java_home=$1 folder=$2 command=${3:-} tuned=
  shift 2
  case "$command" in
    serve | demo) archive=$(classes_of "$java_home" "$folder" classes-server) ;;
    *) archive=$(classes_of "$java_home" "$folder" classes) ;;
  esac
  # Options are prepended. Of two conflicting options the JVM uses the last, so the operator's options override the defaults.
  # The variable is unquoted because it contains several options.
  # shellcheck disable=SC2086
  set -- ${PINFOLD_JAVA_OPTS:-} -jar "$folder/pinfold.jar" "$@"
  less_inlining='-XX:FreqInlineSize=80 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=6'
  # shellcheck disable=SC2086
  case "$command" in
    # The reasons for all of these are in docs/adr/0003-virtual-machine.md.
    serve | demo)
      set -- -Xmx512m -Djdk.virtualThreadScheduler.parallelism=16 -XX:CICompilerCount=12 -XX:-UseDynamicNumberOfCompilerThreads \
        $less_inlining -XX:TrimNativeHeapInterval=60000 "$@"
      tuned='-XX:+UseG1GC -Xms64m -XX:G1HeapRegionSize=8m -XX:G1PeriodicGCInterval=60000'
      ;;
    agent | follow)
      set -- -Xmx512m -Djdk.virtualThreadScheduler.parallelism=16 -XX:CICompilerCount=2 -XX:CompileCommand=quiet \
        '-XX:CompileCommand=MaxNodeLimit,*::*,1' '-XX:CompileCommand=MaxNodeLimit,sun.security.provider.*::*,80000' \
        -XX:TrimNativeHeapInterval=60000 "$@"
      tuned='-XX:+UseSerialGC -Xms12m -Xmn6m'
      ;;
    load)
      set -- $less_inlining "$@"
      tuned='-XX:+UseParallelGC -XX:ErgoHeapSizeLimit=3g'
      # This option exists on Linux only.
      if [ -d /sys/kernel/mm/transparent_hugepage ]; then set -- -XX:+UseTransparentHugePages "$@"; fi
      ;;
    import | export | restore | backup | migrate | events | db | zfs | cql) set -- -XX:+UseSerialGC "$@" ;;
    # Short commands do not benefit from the optimizing JIT compiler.
    *) set -- -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData "$@" ;;
  esac
  if [ -n "$tuned" ]; then
    # Skip the tuning if the operator may have chosen a collector (the JVM rejects two) or a heap size, also in an options file.
    # shellcheck disable=SC2086
    case "${PINFOLD_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
      *-XX:+Use*GC* | *GCTimeRatio* | *-Xm* | *HeapSize* | *RAM* | *@* | *OptionsFile* | *Flags=*) ;;
      *) set -- $tuned "$@" ;;
    esac
  fi
  if [ ! "$archive" -nt "$folder/pinfold.jar" ] && [ -w "$folder" ]; then
    case "$command" in
      # Creating an archive would delay the start of a service by more than it saves.
      serve | demo | agent | follow) ;;
      *)
        [ ! -t 2 ] || echo 'pinfold: creating a class archive to speed up later commands' >&2
        archive_commands "$java_home" "$folder" || true
        ;;
    esac
  fi
  if [ "$command" = init ] && [ -w "$folder" ] &&
    [ ! "$(classes_of "$java_home" "$folder" classes-server)" -nt "$folder/pinfold.jar" ]; then
    [ ! -t 2 ] || echo "pinfold: creating a class archive to speed up the server's startup" >&2
    archive_server "$java_home" "$folder" || true
  fi
  if [ "$archive" -nt "$folder/pinfold.jar" ]; then set -- -XX:SharedArchiveFile="$archive" "$@"; fi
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
  # The packages ship their native libraries already extracted.
  if [ -d "$folder/native" ]; then set -- -Djava.library.path="$folder/native" "$@"; fi
  # JVM warnings must not reach standard output. Netty, which the Cassandra driver uses, needs sun.misc.Unsafe.
  exec "$java_home/bin/java" -Dpinfold.stderr.terminal=$terminal --enable-native-access=ALL-UNNAMED \
    --sun-misc-unsafe-memory-access=allow -Xlog:disable -Xlog:all=error,aot*=off,cds*=off:stderr "$@"
}
