# Sourced by ./dev: the parts of the tests that not every build runs. A part is a tag of JUnit; docs/design/testing.md says what each
# of them guards.
#
# run_parts [--resume] PART...  runs them one after the other, goes on behind one that fails, and prints how each ended
# parts_since REVISION          prints those that the changes since then can have touched

# All that run tests but the one for guests with ZFS, which modules without such tests do not have.
readonly OTHER_ENGINES=junit-jupiter,jqwik,archunit

readonly PARTS=(lengths contracts nodes members shards kills imports daemons backups feeds drivers console models histories packages zfs long)

# What the sources are, uncommitted changes included: a part that passed on the same need not run again.
source_id() {
  (cd "$root" && { git rev-parse 'HEAD^{tree}'; git diff HEAD; git ls-files -o --exclude-standard -z | xargs -0 -r sha1sum; } |
    sha1sum | cut -d' ' -f1)
}

# Runs a part; further arguments go to Maven.
run_part() {
  local part=$1
  shift
  # Long tests earn back what the optimizing compiler costs; lint and format are the quick tests' business.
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
      echo "./dev: there is no part \"$part\"; there are: ${PARTS[*]}" >&2
      return 2
    }
  done
  mkdir -p "$passed"
  local id
  id=$(source_id)
  for part in "$@"; do
    if $resume && [ "$(cat "$passed/$part" 2>/dev/null)" = "$id" ]; then
      results+=("$part passed before")
      continue
    fi
    begun=$SECONDS
    echo "./dev: $part" >&2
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

# The modules in the order of the build: each after those it needs.
modules() { sed -n 's|.*<module>\(.*\)</module>.*|\1|p' "$root/pom.xml"; }

# The artefacts of Pinfold that a module's description names: its own first, then those it needs.
artefacts() { sed -n '/<\/parent>/,$ s|.*<artifactId>\(pinfold-[^<]*\)</artifactId>.*|\1|p' "$root/$1/pom.xml"; }

# Prints the modules that are named, and all that need them.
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
      # The build itself, scripts and examples: all modules.
      *) changed+=" ${module:-$(modules | tr '\n' ' ')}" ;;
    esac
  done < <(cd "$root" && git diff --name-only "$1" -- && git ls-files -o --exclude-standard)
  # shellcheck disable=SC2086
  touched=" $(with_dependents $changed | tr '\n' ' ') "
  for part in "${PARTS[@]}"; do
    # Tests in main code are contracts, which the modules that need it run.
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
