# shellcheck shell=bash
# Sourced by ./dev: builds once, runs test suites and lint, and records the results. docs/design/testing.md describes the suites.
#
# check [ARGUMENTS]         implements ./dev check
# build_all [ARGUMENTS]     compiles and packages all modules and writes their class paths; arguments are passed to Maven
# lint [JVM OPTIONS]        lints the code, scripts and workflow, and checks the format; requires build_all

readonly REPORTS=${root:?}/target/test-reports
readonly CHECKED_SCRIPTS=(dev .ci/run etc/{check,suites,native-libraries,find-tools,find-kubo,find-test-programs}.sh etc/locks/update-conda
  etc/compose/setup.sh etc/helm/pinfold/files/start-kubo.sh trials/acceptance/src/test/sh/{build-images,store-file,systemctl}.sh)

# All files of this commit have passed Error Prone. Replace it with a later commit on which ./dev check has passed.
readonly LINT_BASELINE=8f79ea78

# Builds and starts ./pinfold as a user does. The product build has its own Maven profile and module list, so the test build
# does not cover it. Removing the jar forces that build, even if the test build has run before.
check_launcher() (
  echo './dev: building and starting ./pinfold' >&2
  rm -rf "$root"/app/cli/target/{pinfold.jar,lib}
  unset "${!PINFOLD_@}"
  directory=$(mktemp -d)
  trap 'rm -rf "$directory"' EXIT
  cd "$directory" || exit
  any=127.0.0.1:0
  if ! "$root/pinfold" demo --simulated --exit --cluster-listen $any --pinning-listen $any --admin-listen $any </dev/null >output 2>&1; then
    cat output >&2
    echo './dev: FAILED: ./pinfold did not build or start' >&2
    exit 1
  fi
)

build_all() {
  echo './dev: compiling' >&2
  maven -q -T 2 -Pfast -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/classpath "$@"
}

lint() (
  cd "$root" || exit
  status=0
  # shellcheck disable=SC2046,SC2086
  "$JAVA_HOME/bin/java" @.mvn/jvm.config $TOOL_JVM "$@" \
    -cp "trials/lint/target/classes:$(cat trials/lint/target/classpath)" dev.pinfold.lint.Lint $(modules) || status=1
  maven -q spotless:check || status=1
  if use_locked_tool linters || { command -v shellcheck && command -v actionlint; } >/dev/null; then
    shellcheck --external-sources "${CHECKED_SCRIPTS[@]}" || status=1
    actionlint || status=1
  else
    echo './dev: skipped the scripts and the workflow: they need shellcheck and actionlint, or micromamba to install them' >&2
    [[ " ${options[*]-} " = *' --allow-skips '* ]] || status=1
  fi
  exit $status
)

# The functions below share the local variables of check.
is_selected() { [[ " ${suites[*]-} " = *" $1 "* ]]; }

# Runs a step that the suite $1 needs, if that suite is selected. A failure fails the suite, and the other suites still run.
step() {
  if is_selected "$1" && ! "${@:3}" </dev/null; then echo "FAILED $1 $2; see the output above" >>"$REPORTS/steps.txt"; fi
}

# Fails a suite that has run in a module without its tag, because --since and --resume would never select those tests.
require_tagged_parts() {
  [ -f "$REPORTS/classes.tsv" ] || return 0
  awk 'input == "parts" { known[$1, $2]; next }
    FNR > 1 && $1 != "quick" && !(($1, $2) in known) { print "FAILED", $1, $3, "needs its own @Tag of that suite" }' \
    input=parts <(echo "$hashes") input=classes "$REPORTS/classes.tsv" >>"$REPORTS/steps.txt"
}

# Records the parts of the suites that have finished, unless their inputs have changed during the run.
record_results() {
  local suite module hash status now
  [ -f "$REPORTS/suites.tsv" ] || return 0
  now=$(hash_inputs)
  while read -r suite module hash; do
    status=$(awk -v suite="$suite" '$1 == suite { print $2 }' "$REPORTS/suites.tsv")
    if [ -z "$status" ] || ! grep -qxF "$suite $module $hash" <<<"$now"; then continue; fi
    if grep -q "^FAILED $suite " "$REPORTS/steps.txt"; then status=failed; fi
    if [ "$suite" != quick ] || [ -f "$REPORTS/lint-finished" ]; then
      awk -v suite="$suite" -v module="$module" -v status="$status" -v date="$(date '+%F %R')" '
        $1 == suite && (module == "." || $2 == module) { tests += $4; wall += $7; cpu += $8 }
        END { printf "%s %d %d %d %s\n", status, tests, wall / 1000, cpu / 1000, date }' \
        "$REPORTS/classes.tsv" >"$RESULTS/$suite-$hash"
    fi
  done < <(printf '%s\n' "${parts[@]}")
}

build_for_suites() {
  if $whole; then step quick 'starting ./pinfold' check_launcher; fi
  step packages 'building the packages' "$root/dev" package "$(uname -m)"
  step packages 'publishing the libraries' "$root/dev" publish "$root/target/repository"
  if [ -z "${PINFOLD_ZFS:-}" ]; then step zfs 'building the guest' "$root/etc/zfs-guest" build; fi
  if is_selected feeds || is_selected soak; then build_all -Pdrivers; else build_all; fi
}

run_suites() {
  local status=0 runner=$root/trials/runner/target lint_options=(-XX:TieredStopAtLevel=1)
  rm -rf "$REPORTS"
  mkdir -p "$REPORTS" "$RESULTS"
  : >"$REPORTS/steps.txt"
  build_for_suites
  if $whole && is_selected quick; then
    # A change can cause findings in unchanged files.
    rm -f "$root"/{*,*/*}/target/lint-{main,test}
    if ! $all && files_since $LINT_BASELINE >"$REPORTS/new-files.txt"; then
      lint_options+=(-Dlint.new="$REPORTS/new-files.txt")
    fi
    # In its own process group, lint can be stopped with all of its processes.
    set -m
    { step quick 'lint and format' lint "${lint_options[@]}" && touch "$REPORTS/lint-finished"; } &
    set +m
    trap 'kill -- -$! 2>/dev/null || true' INT TERM
  else
    trap : INT TERM
  fi
  # The tests start the server several hundred times.
  archive_server "$JAVA_HOME" "$root/app/cli/target"
  local archive=
  if find_archive "$JAVA_HOME" "$root/app/cli/target" classes-server; then options+=(-Dpinfold.classes="$archive"); fi
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions \
    -cp "$runner/classes:$(cat "$runner/classpath")" dev.pinfold.runner.Runner \
    "$root" "$RESULTS/durations.properties" "$(modules | paste -sd, -)" "$(IFS=, && echo "${suites[*]}")" \
    "${options[@]}" </dev/null || status=1
  wait || status=1
  trap - INT TERM
  require_tagged_parts
  if $whole; then record_results; fi
  if [ -s "$REPORTS/steps.txt" ]; then status=1; fi
  echo "./dev: finished in $SECONDS s; the reports are in $REPORTS"
  if [ -f "$REPORTS/summary.txt" ]; then
    # A failed step fails its suite, even if all tests have passed.
    awk 'part == "steps" { failed[$2]; next } $1 in failed { sub(/passed/, "failed") } 1' \
      part=steps "$REPORTS/steps.txt" part=summary "$REPORTS/summary.txt"
  fi
  cat "$REPORTS/steps.txt"
  return $status
}

check() {
  local suites=() options=() all=false resume=false dry_run=false since=false whole=true
  local parts=() wanted affected hashes suite module hash only=
  while [ $# -gt 0 ]; do
    case "$1" in
      --status) print_status; return ;;
      --all) all=true ;;
      --resume) resume=true ;;
      --dry-run) dry_run=true ;;
      --allow-skips) options+=("$1") ;;
      # A property can select classes or change their sizes, so the run says nothing about whole suites.
      -D*) options+=("$1") whole=false ;;
      --since)
        [ $# -ge 2 ] || { usage >&2 && return 2; }
        shift
        since=true
        # The quick suite also checks the documentation, which is no suite's input.
        affected=$(echo quick . && parts_since "$1")
        ;;
      soak | long) suites+=(soak) ;;
      *)
        if [[ " ${ALL_SUITES[*]} " != *" $1 "* ]]; then
          echo "./dev: unknown option or suite \"$1\"; the suites are: ${ALL_SUITES[*]}" >&2
          return 2
        fi
        suites+=("$1")
        ;;
    esac
    shift
  done
  if [ ${#suites[@]} = 0 ]; then
    if $all || $since; then suites=("${ALL_SUITES[@]}"); else suites=(quick); fi
  fi
  if ! $dry_run && is_selected scylladb && ! command -v scylla >/dev/null; then
    echo './dev: the suite scylladb did not run, because scylla is not on the PATH' >&2
    if [ ${#suites[@]} != ${#ALL_SUITES[@]} ] && [[ " ${options[*]-} " != *' --allow-skips '* ]]; then return 1; fi
    read -ra suites <<<"${suites[*]/scylladb/}"
  fi
  hashes=$(hash_inputs)
  wanted=("${suites[@]}") suites=()
  while read -r suite module hash; do
    if [[ " ${wanted[*]} " != *" $suite "* ]] || { $since && ! grep -qxF "$suite $module" <<<"$affected"; } ||
      { $resume && grep -qs ^passed "$RESULTS/$suite-$hash"; }; then continue; fi
    is_selected "$suite" || suites+=("$suite")
    parts+=("$suite $module $hash") only+=",$suite:$module"
  done <<<"$hashes"
  echo "./dev: suites to run: ${suites[*]:-none}"
  if [ ${#suites[@]} = 0 ]; then return; fi
  if $since || $resume; then
    options+=("--only=${only#,}")
    printf '%s\n' "${parts[@]}" |
      awk '$2 != "." { list[$1] = list[$1] " " $2 } END { for (suite in list) print "  " suite ":" list[suite] }' | sort
  fi
  if $dry_run; then return; fi
  require_tools jdk maven
  provide_test_programs "${suites[@]}"
  run_suites
}
