# shellcheck shell=bash
# Sourced by ./dev: relates the test suites to their inputs and their recorded results. It needs no build.
#
# hash_inputs              prints each suite with a hash of its input files, including uncommitted changes
# files_since REVISION     prints the files that have changed since REVISION, including uncommitted ones
# suites_since REVISION    prints the suites that the changes since REVISION can affect
# print_status             prints each suite's result on its current inputs

: "${root:?}"

# The suites of ./dev check --all. The soak run is separate.
readonly ALL_SUITES=(quick lengths contracts nodes members shards kills imports daemons backups feeds drivers console models histories packages zfs)

# The file SUITE-HASH contains the status, the number of tests, the wall and CPU seconds, and the date of the latest run.
readonly RESULTS=${XDG_CACHE_HOME:-$HOME/.cache}/pinfold/test-results

in_repository() { git -C "$root" -c core.quotePath=false "$@"; }

# Runs git grep, and succeeds also if nothing matches.
matches() { in_repository grep --untracked "$@" || [ $? = 1 ]; }

# Reads lines that start with a path, up to a tab. Prints each line once for each suite that it affects, after the suite's name.
affected_suites() {
  awk -v all="${ALL_SUITES[*]} soak" '
    function module(path) { sub(/\/(src\/.*|[^\/]*)$/, "", path); return path }
    part == "rules" && NF && !/^#/ { pattern[++rules] = $1; $1 = ""; targets[rules] = $0 " " }
    part == "tags" { split($0, words, "\""); tagged[module($0), words[2] == "long" ? "soak" : words[2]] = 1 }
    part == "paths" {
      path = $0
      sub(/\t.*/, "", path)
      for (rule = 1; rule < rules && path !~ pattern[rule]; rule++) {}
      list = targets[rule]
      count = split(all, suites, " ")
      for (i = 1; i <= count; i++) {
        suite = suites[i]
        if (index(list, " " suite " ") || (index(list, " all ") && !index(list, " -" suite " ")) ||
          (index(list, " tagged ") && (suite == "quick" || (module(path), suite) in tagged))) print suite, $0
      }
    }' part=rules "$root/etc/suite-inputs.txt" \
    part=tags <(matches -o '@Tag("[a-z]*")' -- '*/src/test/*.java') part=paths -
}

hash_inputs() (
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  # A copy of the index lets Git skip unchanged files, and leaves the staged changes alone.
  cp -p "$(in_repository rev-parse --absolute-git-dir)/index" "$scratch/index" || exit
  { in_repository ls-files -z --modified --others --exclude-standard |
    GIT_INDEX_FILE=$scratch/index in_repository update-index -z --add --remove --info-only --stdin; } || exit
  GIT_INDEX_FILE=$scratch/index in_repository ls-files --stage | awk -F '\t' '{ print $2 "\t" $1 }' |
    affected_suites >"$scratch/inputs" || exit
  for suite in "${ALL_SUITES[@]}" soak; do
    echo "$suite $(grep "^$suite " "$scratch/inputs" | git hash-object --stdin)"
  done
)

files_since() {
  in_repository diff --name-only --no-renames "$1" -- || return
  in_repository ls-files --others --exclude-standard
}

# Reads paths, and prints the suites of the test packages that name one of the manual's pages among them.
suites_reading_pages() {
  local pages package
  pages=$(sed -n 's|^docs/\(.*/\)\{0,1\}\(.*\.md\)$|\2"|p')
  [ -n "$pages" ] || return 0
  matches -lF -e "$pages" -- '*/src/test/*.java' | sed 's|/[^/]*$||' | sort -u | while read -r package; do
    matches -hoE "@Tag\(\"($(IFS='|' && echo "${ALL_SUITES[*]}"))\"\)" -- ":(glob)$package/*.java" | cut -d '"' -f 2
  done
}

suites_since() {
  local files
  if ! in_repository rev-parse --quiet --verify --end-of-options "$1^{commit}" >/dev/null; then
    echo "./dev: unknown revision \"$1\"" >&2
    return 2
  fi
  files=$(files_since "$1") || return
  [ -n "$files" ] || return 0
  { affected_suites <<<"$files" && suites_reading_pages <<<"$files"; } | awk '$1 != "soak" && !seen[$1]++ { print $1 }'
}

print_status() {
  local hashes suite hash status tests wall cpu date
  hashes=$(hash_inputs)
  while read -r suite hash; do
    if [ -s "$RESULTS/$suite-$hash" ]; then
      read -r status tests wall cpu date <"$RESULTS/$suite-$hash"
      printf '%-10s %-10s %5d tests %6d s %6d s CPU   %s\n' "$suite" "$status" "$tests" "$wall" "$cpu" "$date"
    else
      printf '%-10s not run\n' "$suite"
    fi
  done <<<"$hashes"
}
