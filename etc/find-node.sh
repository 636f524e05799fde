# Sourced by ./dev and .ci/run: locates Node.js for the tests that run clients from npm.
#
# has_node  returns 0 if Node.js 26 or newer and npm are installed. NodeJs.java performs the same check in the tests.

readonly REQUIRED_NODE=26

has_node() {
  local version
  version=$(node --version 2>/dev/null) && command -v npm >/dev/null || return 1
  version=${version#v}
  [ "${version%%.*}" -ge "$REQUIRED_NODE" ]
}
