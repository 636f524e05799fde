# shellcheck shell=bash
# Sourced by ./dev: relates the test suites to their inputs and their recorded results. It needs no build.
#
# A part is the tests of one suite in one module, written "SUITE MODULE". The quick suite is one part, with the module ".".
#
# module_dependents        prints which modules have the classes of another on the class path of their tests
# hash_inputs              prints each part with a hash of its input files, including uncommitted changes
# files_since REVISION     prints the files that have changed since REVISION, including uncommitted ones
# parts_since REVISION     prints the parts that the changes since REVISION can affect
# print_status             prints each suite's result on its current inputs

: "${root:?}"

# The suites of ./dev check --all. The soak run is separate.
readonly ALL_SUITES=(quick lengths contracts nodes members shards kills imports daemons backups feeds drivers documents console models histories packages zfs
  scylladb)

# The file SUITE-HASH contains the status, the number of tests, the wall and CPU seconds, and the date of a part's latest run.
readonly RESULTS=${XDG_CACHE_HOME:-$HOME/.cache}/pinfold/test-results

in_repository() { git -C "$root" -c core.quotePath=false "$@"; }

# Runs git grep, and succeeds also if nothing matches.
matches() { in_repository grep --untracked "$@" || [ $? = 1 ]; }

modules() { sed -n 's|.*<module>\(.*\)</module>.*|\1|p' "$root/pom.xml"; }

# Prints "MODULE main DEPENDENT" for the main classes of MODULE, and "MODULE test DEPENDENT" for its test classes.
module_dependents() (
  cd "$root" || exit
  # shellcheck disable=SC2046
  awk '
    function value() { split($0, words, /[<>]/); return words[3] }
    # As in Maven, only the direct dependencies in the test scope count.
    function visit(module, dependent,    i, used) {
      if ((module, dependent) in seen) return
      seen[module, dependent]
      print module, "main", dependent
      for (i = 1; i <= count[module]; i++) {
        used = owner[artifact[module, i]]
        if (used == "" || (module != dependent && (module, i) in testScope)) continue
        if ((module, i) in testJar) print used, "test", dependent
        visit(used, dependent)
      }
    }
    FNR == 1 { module = FILENAME; sub(/\/pom\.xml$/, "", module); count[module] = named = 0 }
    /<parent>/, /<\/parent>/ { next }
    /<exclusions>/, /<\/exclusions>/ { next }
    /<artifactId>/ && !named++ { owner[value()] = module }
    /<dependency>/ { count[module]++ }
    /<dependency>/, /<\/dependency>/ {
      if (/<artifactId>/) artifact[module, count[module]] = value()
      if (/<scope>test</) testScope[module, count[module]]
      if (/<type>test-jar</) testJar[module, count[module]]
    }
    END { for (module in count) { print module, "test", module; visit(module, module) } }
  ' $(modules | sed 's|$|/pom.xml|')
)

# Prints the parts that have tests in the files that match a Git pathspec, except for the quick suite.
tagged_parts() {
  matches -oE "@Tag\(\"($(IFS='|' && echo "${ALL_SUITES[*]}")|soak|long)\"\)" -- "$1" |
    sed -E 's|^(.*)/src/test/.*"(.*)".*|\2 \1|; s|^long |soak |' | sort -u
}

# Reads lines that start with a path, up to a tab. Prints each line once for each part that it affects, after that part.
affected_parts() {
  awk '
    input == "rules" && NF && !/^#/ { pattern[++rules] = $1; $1 = ""; targets[rules] = $0 " " }
    input == "dependents" { modules[$1]; depends[$1, $2, $3] }
    input == "parts" { suite[++parts] = $1; tested[parts] = $2 }
    input == "paths" {
      path = $0
      sub(/\t.*/, "", path)
      for (rule = 1; rule < rules && path !~ pattern[rule]; rule++) {}
      list = targets[rule]
      module = path
      while (!(module in modules) && sub(/\/[^\/]*$/, "", module)) {}
      everywhere = !(module in modules) || index(list, " everywhere ")
      classes = index(path, module "/src/test/") == 1 ? "test" : "main"
      for (i = 1; i <= parts; i++) {
        if ((index(list, " all ") || index(list, " " suite[i] " ")) && !index(list, " -" suite[i] " ") &&
          (everywhere || suite[i] == "quick" || (module, classes, tested[i]) in depends)) print suite[i], tested[i], $0
      }
    }' input=rules "$root/etc/suite-inputs.txt" input=dependents <(module_dependents) \
    input=parts <(echo quick . && tagged_parts '*/src/test/*.java') input=paths -
}

hash_inputs() (
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  # A copy of the index lets Git skip unchanged files, and leaves the staged changes alone.
  cp -p "$(in_repository rev-parse --absolute-git-dir)/index" "$scratch/index" || exit
  { in_repository ls-files -z --modified --others --exclude-standard |
    GIT_INDEX_FILE=$scratch/index in_repository update-index -z --add --remove --info-only --stdin; } || exit
  GIT_INDEX_FILE=$scratch/index in_repository ls-files --stage | awk -F '\t' '{ print $2 "\t" $1 }' |
    affected_parts >"$scratch/inputs" || exit
  cd "$scratch" || exit
  awk '!(($1, $2) in file) { file[$1, $2] = "part-" ++parts; print $1, $2, file[$1, $2] } { print >file[$1, $2] }' inputs | sort >parts
  # shellcheck disable=SC2046
  git hash-object $(cut -d ' ' -f 3 parts) | paste -d ' ' <(cut -d ' ' -f 1,2 parts) -
)

files_since() {
  in_repository diff --name-only --no-renames "$1" -- || return
  in_repository ls-files --others --exclude-standard
}

# Reads paths, and prints the parts of the test packages that name one of the manual's pages among them.
parts_reading_pages() {
  local pages package
  pages=$(sed -n 's|^docs/\(.*/\)\{0,1\}\(.*\.md\)$|\2"|p')
  [ -n "$pages" ] || return 0
  matches -lF -e "$pages" -- '*/src/test/*.java' | sed 's|/[^/]*$||' | sort -u | while read -r package; do
    tagged_parts ":(glob)$package/*.java"
  done
}

parts_since() {
  local files
  if ! in_repository rev-parse --quiet --verify --end-of-options "$1^{commit}" >/dev/null; then
    echo "./dev: unknown revision \"$1\"" >&2
    return 2
  fi
  files=$(files_since "$1") || return
  [ -n "$files" ] || return 0
  { affected_parts <<<"$files" && parts_reading_pages <<<"$files"; } | cut -d ' ' -f 1,2 | sort -u
}

print_status() {
  local hashes suite module hash
  hashes=$(hash_inputs)
  while read -r suite module hash; do
    echo "$suite $module $(cat "$RESULTS/$suite-$hash" 2>/dev/null || true)"
  done <<<"$hashes" | awk -v all="${ALL_SUITES[*]} soak" '
    NF == 2 { missing[$1] = missing[$1] " " $2; next }
    {
      if (status[$1] != "failed" && (status[$1] == "" || $3 != "passed")) status[$1] = $3
      tests[$1] += $4; wall[$1] += $5; cpu[$1] += $6
      if ($7 " " $8 > date[$1]) date[$1] = $7 " " $8
    }
    END {
      count = split(all, suites, " ")
      for (i = 1; i <= count; i++) {
        s = suites[i]
        if (status[s] == "") printf "%-10s not run\n", s
        else if (s in missing && status[s] != "failed") printf "%-10s not run in%s\n", s, missing[s]
        else printf "%-10s %-10s %5d tests %6d s %6d s CPU   %s\n", s, status[s], tests[s], wall[s], cpu[s], date[s]
      }
    }'
}
