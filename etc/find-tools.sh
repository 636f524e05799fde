# shellcheck shell=bash
# Installs the conda-forge packages of etc/locks/NAME.conda.lock into the user's cache. Needs etc/build-tools.sh.
# Installed.java uses the same directories; see etc/locks/README.md.
#
# can_install_locked_tools  returns 0 if micromamba is available and PINFOLD_INSTALL is not "no"
# locked_tool_prefix NAME   prints the directory of a tool, which exists only after a complete installation
# install_locked_tool NAME  installs a tool unless it is in the cache
# use_locked_tool NAME      installs a tool, and puts its programs first on the PATH

tool_locks=$(cd "$(dirname "${BASH_SOURCE[0]}")/locks" && pwd)

can_install_locked_tools() { [ "${PINFOLD_INSTALL:-}" != no ] && command -v micromamba >/dev/null; }

locked_tool_prefix() {
  local hash sha256=(sha256sum)
  command -v sha256sum >/dev/null || sha256=(shasum -a 256)
  hash=$("${sha256[@]}" <"$tool_locks/$1.conda.lock") || return 1
  echo "${XDG_CACHE_HOME:-$HOME/.cache}/pinfold/$1-${hash:0:12}"
}

install_locked_tool() {
  local lock=$tool_locks/$1.conda.lock prefix directory packages
  prefix=$(locked_tool_prefix "$1") || return 1
  [ ! -d "$prefix" ] || return 0
  can_install_locked_tools || return 1
  if [ "$(uname -sm)" = 'Linux x86_64' ]; then
    read -ra packages <<<"--no-deps $(sed 1d "$lock" | tr '\n' ' ')"
  else
    read -ra packages <<<"$(sed -n '1s/^# //p' "$lock")"
  fi
  directory=$prefix.$$-$RANDOM
  if quietly micromamba create -y -p "$directory" --override-channels -c conda-forge "${packages[@]}" && [ ! -d "$prefix" ]; then
    ln -sfn "$directory" "$prefix"
  else
    rm -rf "$directory"
  fi
  [ -d "$prefix" ]
}

use_locked_tool() {
  install_locked_tool "$1" && PATH=$(locked_tool_prefix "$1")/bin:$PATH
}
