# Sourced by ./dev: the checks that run on every change.
#
# build_all                 compiles and packages all modules, and downloads their test dependencies
# lint [JVM OPTIONS]        runs lint and checks the format; requires build_all
# quick_tests [ARGUMENTS]   starts ./pinfold, then runs both of the above and the quick tests; arguments are passed to Maven

# Builds and starts ./pinfold as a user does. The product build has its own Maven profile and module list, so the test build
# does not cover it. Removing the jar forces that build, even if the test build has run before.
check_launcher() (
  echo './dev: building and starting ./pinfold' >&2
  rm -rf "$root"/app/cli/target/{pinfold.jar,lib}
  unset "${!PINFOLD_@}"
  directory=$(mktemp -d)
  trap 'rm -rf "$directory"' EXIT
  cd "$directory"
  any=127.0.0.1:0
  if ! "$root/pinfold" demo --simulated --exit --cluster-listen $any --pinning-listen $any --admin-listen $any </dev/null >output 2>&1; then
    cat output >&2
    echo './dev: FAILED: ./pinfold did not build or start' >&2
    exit 1
  fi
)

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

# Runs tests on modules that are already compiled.
run_tests() { maven -Pfast -Denforcer.skip -Dmaven.compiler.useIncrementalCompilation=false "$@"; }

# Maven tests a module after its dependencies, and the modules that depend on Cassandra form one long chain that often waits
# for I/O. That chain starts first; the other modules and lint run at lower priority and use the idle processor time.
quick_tests() {
  local others job jobs=() status=0
  check_launcher || return
  build_all || return
  # Lint every file, because a change can cause findings in unchanged files.
  rm -f "$root"/{*,*/*}/target/lint-{main,test}
  others=$(cd "$root" && modules | sed 's|$|/pom.xml|' | xargs grep -L '<skipTests>false' | paste -sd,)
  # Give each job its own process group, so that an interrupt can stop all of its processes.
  set -m
  if [ $# -gt 0 ]; then
    run_tests -T 3 verify "$@" </dev/null &
  else
    # Run one test first, so that the parallel jobs do not download the test runner concurrently.
    run_tests test -pl base -Dtest=ProblemTest </dev/null
    # The tests start the server more than a hundred times.
    archive_server "$JAVA_HOME" "$root/app/cli/target" &
    jobs+=($!)
    run_tests -Dtests.cassandraLane=true -Dpinfold.classes="$(classes_of "$JAVA_HOME" "$root/app/cli/target" classes-server)" verify </dev/null &
    jobs+=($!)
    NICENESS=5 run_tests -T 2 test -pl "$others" </dev/null &
  fi
  jobs+=($!)
  NICENESS=5 lint -XX:TieredStopAtLevel=1 </dev/null &
  jobs+=($!)
  set +m
  trap 'kill -- "${jobs[@]/#/-}" 2>/dev/null' INT TERM
  for job in "${jobs[@]}"; do
    wait "$job" || status=1
  done
  trap - INT TERM
  if [ $status = 0 ]; then
    echo './dev: tests, lint and format passed' >&2
  else
    echo './dev: FAILED: search for "ERROR", "error:" and "warning:" in the output above' >&2
  fi
  return $status
}
