# Sourced by ./dev: what every build runs.
#
# build_all                 compiles and packs all modules, and downloads what their tests need
# lint [OPTION OF JAVA]     lint and format, after build_all
# quick_tests [ARGUMENTS]   both, and the quick tests; arguments go to Maven

build_all() {
  echo './dev: compiling' >&2
  maven -q -T 2 -Pfast -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/classpath
}

lint() {
  # shellcheck disable=SC2046,SC2086
  (cd "$root" && nice -n "${NICENESS:-0}" "$JAVA_HOME/bin/java" @.mvn/jvm.config $TOOL_JVM "$@" \
    -cp "trials/lint/target/classes:$(cat trials/lint/target/classpath)" dev.pinfold.lint.Lint $(modules)) &&
    maven -q spotless:check
}

# Tests of what is compiled.
run_tests() { maven -Pfast -Denforcer.skip -Dmaven.compiler.useIncrementalCompilation=false "$@"; }

# The tests start the command more than a hundred times, and most of a start is the loading of classes.
archive_server() (
  unset "${!PINFOLD_@}"
  cd "$root/app/cli/target"
  any=127.0.0.1:0
  archive_classes "$JAVA_HOME" "$PWD" "demo --exit --cluster-listen $any --pinning-listen $any --admin-listen $any" || true
  rm -rf pinfold-demo
)

# Maven tests a module after those that it needs, and the modules above Cassandra are one long chain that often waits. So they
# begin at once, and the other modules and lint take the processors that they leave idle.
quick_tests() {
  local others job jobs=() status=0
  build_all
  # A change can be wrong for files that have not changed.
  rm -f "$root"/{*,*/*}/target/lint-{main,test}
  others=$(cd "$root" && modules | sed 's|$|/pom.xml|' | xargs grep -L '<skipTests>false' | paste -sd,)
  # Each in a process group of its own, so that an interrupt ends all of it.
  set -m
  if [ $# -gt 0 ]; then
    run_tests -T 3 verify "$@" </dev/null &
  else
    # First, so that the lanes do not download the runner of tests at the same time.
    run_tests test -pl base -Dtest=ProblemTest </dev/null
    archive_server &
    jobs+=($!)
    run_tests -Dtests.cassandraLane=true -Dpinfold.classes="$(classes_of "$JAVA_HOME" "$root/app/cli/target")" verify </dev/null &
    jobs+=($!)
    NICENESS=5 run_tests -T 2 test -pl "$others" </dev/null &
  fi
  jobs+=($!)
  NICENESS=5 lint -Dlint.quick=true -XX:TieredStopAtLevel=1 </dev/null &
  jobs+=($!)
  set +m
  trap 'kill -- "${jobs[@]/#/-}" 2>/dev/null' INT TERM
  for job in "${jobs[@]}"; do
    wait "$job" || status=1
  done
  trap - INT TERM
  if [ $status = 0 ]; then
    echo './dev: tests, lint and format have passed' >&2
  else
    echo './dev: FAILED: look for "ERROR", "error:" and "warning:" above' >&2
  fi
  return $status
}
