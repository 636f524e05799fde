# Sourced by ./dev: runs the long tests, which are divided into parts. Each part is a JUnit tag; docs/design/testing.md
# describes them.
#
# run_parts [--resume] PART...  runs the parts in order, continues after a failure, and prints the results
# parts_since REVISION          prints the parts that the changes since REVISION can affect

# All JUnit engines except the ZFS guest engine, which exists only in modules with ZFS tests.
readonly OTHER_ENGINES=junit-jupiter,jqwik,archunit

readonly PARTS=(lengths contracts nodes members shards kills imports daemons backups feeds drivers console models histories packages zfs long)

# Prints a hash of the sources, including uncommitted changes. --resume skips parts that passed with the same hash.
source_id() {
  (cd "$root" && { git rev-parse 'HEAD^{tree}'; git diff HEAD; git ls-files -o --exclude-standard -z | xargs -0 -r sha1sum; } |
    sha1sum | cut -d' ' -f1)
}

# Runs a part; further arguments are passed to Maven.
run_part() {
  local part=$1
  shift
  # Long tests benefit from the optimizing JIT compiler. The quick checks cover lint and format.
  local common=(-Pfast -Dtests.compiler= -Dsurefire.failIfNoSpecifiedTests=false)
  case "$part" in
    zfs)
      { [ -n "${PINFOLD_ZFS:-}" ] || "$root/etc/zfs-guest" build; } &&
        maven verify "${common[@]}" -pl testbeds/zfs-bed,storage/volumes,storage/watch,trials/acceptance -am \
          -Dsurefire.excludeJUnit5Engines="$OTHER_ENGINES" "$@"
      ;;
    packages)
      "$root/dev" package "$(uname -m)" && "$root/dev" publish "$root/target/repository" &&
        maven verify "${common[@]}" -pl trials/acceptance -am -Dtests.groups=packages -Dtests.excludedGroups=long "$@"
      ;;
    feeds) maven verify "${common[@]}" -Pdrivers -Dtests.groups=feeds -Dtests.excludedGroups=long "$@" ;;
    # Each of these tests runs up to five servers. With more at once, a small machine starves their elections.
    shards) maven verify "${common[@]}" -Dtests.groups=shards -Dtests.excludedGroups=long -Dtests.forks=2 "$@" ;;
    lengths) maven verify "${common[@]}" -Dtests.groups=lengths -Dtests.atLength=true -Djqwik.tries.default=20000 "$@" ;;
    long) maven verify "${common[@]}" -Dtests.groups=long -Dtests.excludedGroups=none "$@" ;;
    *) maven verify "${common[@]}" -Dtests.groups="$part" -Dtests.excludedGroups=long "$@" ;;
  esac
}

run_parts() {
  local part passed=$root/target/parts resume=false failed=0 results=() begun
  if [ "${1:-}" = --resume ]; then
    resume=true
    shift
  fi
  for part in "$@"; do
    [[ " ${PARTS[*]} " = *" $part "* ]] || {
      echo "./dev: unknown part \"$part\"; the parts are: ${PARTS[*]}" >&2
      return 2
    }
  done
  mkdir -p "$passed"
  local id
  id=$(source_id)
  for part in "$@"; do
    if $resume && [ "$(cat "$passed/$part" 2>/dev/null)" = "$id" ]; then
      results+=("$part skipped, passed earlier")
      continue
    fi
    begun=$SECONDS
    echo "./dev: running part $part" >&2
    if run_part "$part"; then
      echo "$id" >"$passed/$part"
      results+=("$part passed, $((SECONDS - begun)) s")
    else
      rm -f "$passed/$part"
      results+=("$part FAILED, $((SECONDS - begun)) s")
      failed=1
    fi
  done
  printf './dev: %s\n' "${results[@]}" >&2
  return $failed
}

# Prints the modules in build order, dependencies first.
modules() { sed -n 's|.*<module>\(.*\)</module>.*|\1|p' "$root/pom.xml"; }

# Prints the Pinfold artifacts in a module's pom.xml: its own first, then its dependencies.
artefacts() { sed -n '/<\/parent>/,$ s|.*<artifactId>\(pinfold-[^<]*\)</artifactId>.*|\1|p' "$root/$1/pom.xml"; }

# Prints the named modules and all modules that depend on them.
with_dependents() {
  local module artefact affected=' ' named=" $* "
  for module in $(modules); do
    local own='' hit=false
    [[ $named = *" $module "* ]] && hit=true
    for artefact in $(artefacts "$module"); do
      [ -n "$own" ] || own=$artefact
      [[ $affected = *" $artefact "* ]] && hit=true
    done
    if $hit; then
      affected+="$own "
      echo "$module"
    fi
  done
}

parts_since() {
  local file module changed='' touched part
  while read -r file; do
    module=$(modules | while read -r m; do [[ $file = "$m"/* ]] && echo "$m"; done | tail -n 1)
    case "$file" in
      docs/* | *.md) ;;
      # A file outside every module (build files, scripts, examples) affects all modules.
      *) changed+=" ${module:-$(modules | tr '\n' ' ')}" ;;
    esac
  done < <(cd "$root" && git diff --name-only "$1" -- && git ls-files -o --exclude-standard)
  # shellcheck disable=SC2086
  touched=" $(with_dependents $changed | tr '\n' ' ') "
  for part in "${PARTS[@]}"; do
    # Tagged tests in main code are contract tests, which run in the dependent modules.
    local tests
    # shellcheck disable=SC2046
    tests=$({
      (cd "$root" && git grep -l "@Tag(\"$part\")" -- '*/src/test/*') | sed 's|/src/.*||'
      with_dependents $( (cd "$root" && git grep -l "@Tag(\"$part\")" -- '*/src/main/*') | sed 's|/src/.*||' | sort -u)
    } | sort -u)
    for module in $tests; do
      if [[ $touched = *" $module "* ]]; then
        echo "$part"
        break
      fi
    done
  done
}
