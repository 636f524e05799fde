# Sourced by ./pinfold and etc/packages/build: builds the pinfold command without tests or test dependencies.
#
# build_command [ARGUMENTS]     builds $jar and its lib directory and reports progress; arguments are passed to Maven
# with_driver NAME              makes build_command also build the optional driver directory feeds/NAME/target/driver

target=$root/app/cli/target
jar=$target/pinfold.jar

# The modules of the product. A change to any other module does not trigger a rebuild.
poms=("$root"/{base,engine/{documents,replication,shards,mongo},storage/{zfs,volumes,watch,backup},pins/{model,core,embedded,cql,backup},content/*,feeds/{core,search,analytics,databases,caches},app/*}/pom.xml)

optional_drivers=(bigquery snowflake)
with_driver() { [[ " ${poms[*]} " = *"/feeds/$1/pom.xml "* ]] || poms+=("$root/feeds/$1/pom.xml"); }

# The drivers that `./dev driver` has added to this checkout are rebuilt with the command.
for driver in "${optional_drivers[@]}"; do
  if [ -L "$target/drivers/$driver" ]; then with_driver "$driver"; fi
done

# Reduces Maven's output to one line per module and one line per 50 downloads.
report_progress() {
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
        if [ $((files % 50)) = 0 ]; then say "         downloaded $files dependency files"; fi
        ;;
    esac
  done
}

build_command() {
  local log=$target/build.log modules=("${poms[@]#"$root/"}")
  require_tools jdk maven
  mkdir -p "$target"
  say 'building the command; this happens on first use and after the sources change'
  # Standard output is reserved for the command. The module graph allows about two parallel builds. The build is too short
  # to benefit from the optimizing JIT compiler.
  if ! (cd "$root" && MAVEN_OPTS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" \
    mvn -B -T 2 -Pproduct,drivers -Dstyle.color=never package -pl "$(IFS=, && echo "${modules[*]%/pom.xml}")" "$@" </dev/null 2>&1) |
    tee "$log" | report_progress >&2; then
    grep -F '[ERROR]' "$log" | awk '!seen[$0]++' | head -n 12 >&2
    say "the build failed; Maven's full output is in $log"
    exit 1
  fi
  # Maven does not rewrite an unchanged jar, which would then still look stale.
  touch "$jar"
}
