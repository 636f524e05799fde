# Sourced by ./dev and .ci/run: locates Kubo for the tests that run real IPFS daemons.
#
# has_kubo          returns 0 if `ipfs` is on the PATH or in the user's cache. Kubo.java looks in the same places.
# can_install_kubo  returns 0 if micromamba is available and PINFOLD_INSTALL is not "no"
# install_kubo      installs conda-forge's package into the user's cache

readonly KUBO_VERSION=0.40.1 KUBO_PREFIX=${XDG_CACHE_HOME:-$HOME/.cache}/pinfold/kubo

has_kubo() { command -v ipfs >/dev/null || [ -x "$KUBO_PREFIX/bin/ipfs" ]; }

can_install_kubo() { [ "${PINFOLD_INSTALL:-}" != no ] && command -v micromamba >/dev/null; }

install_kubo() { quietly micromamba create -y -p "$KUBO_PREFIX" -c conda-forge "kubo=$KUBO_VERSION"; }
