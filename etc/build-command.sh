# Sourced by ./pinfold and etc/packages/build: how the command is built for who wants to use it.
#
# build_command [ARGUMENTS]     builds $jar and the lib beside it; tells of each module; arguments go to Maven

target=$root/app/cli/target
jar=$target/pinfold.jar

# The modules that the jar is made of; a change in verify or bench must not delay the command.
poms=("$root"/{base,engine/{documents,replication,shards,mongo},storage/*,pins/{model,core,embedded,cql},feeds/{core,search,analytics,databases,caches},app/*}/pom.xml)

# Makes a line of each module that Maven comes to, and a few of what it downloads.
tell_progress() {
  local line rest files=0
  while IFS= read -r line; do
    case "$line" in
      '[INFO] Building Pinfold '*']')
        rest=${line#'[INFO] Building Pinfold '}
        line=${line##*'['}
        say "  ${line%']'}  ${rest%% [0-9]*}"
        ;;
      *'Downloaded from '*)
        files=$((files + 1))
        if [ $((files % 50)) = 0 ]; then say "         $files files of libraries are downloaded"; fi
        ;;
    esac
  done
}

build_command() {
  local log=$target/build.log modules=("${poms[@]#"$root/"}")
  require_tools jdk maven
  mkdir -p "$target"
  say 'building the command: once, and after a change of the sources'
  # Standard output belongs to the command that follows. Threads: two modules at a time need each other least. The compiler
  # of a build that takes seconds does not earn back what optimizing itself costs.
  if ! (cd "$root" && MAVEN_OPTS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" \
    mvn -B -T 2 -Pproduct -Dstyle.color=never package -pl "$(IFS=, && echo "${modules[*]%/pom.xml}")" "$@" </dev/null 2>&1) |
    tee "$log" | tell_progress >&2; then
    grep -F '[ERROR]' "$log" | awk '!seen[$0]++' | head -n 12 >&2
    say "the build failed; all that Maven said is in $log"
    exit 1
  fi
  # Maven leaves the jar alone if nothing in it changed.
  touch "$jar"
}
