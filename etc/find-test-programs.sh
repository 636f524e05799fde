# shellcheck shell=bash
# Provides the programs that tests expect on the PATH. Needs etc/build-tools.sh, etc/find-kubo.sh and etc/find-node.sh.
#
# provide_test_programs SUITE...  installs the missing programs of some suites, unless PINFOLD_INSTALL is "no", and extends
#                                 the PATH. It returns 0 even if that fails, because the tests then report what they skip.

# The module's go.mod fixes the versions of its dependencies.
readonly IPFS_CLUSTER_VERSION=1.1.6

provide_ipfs_cluster() {
  local bin=${XDG_CACHE_HOME:-$HOME/.cache}/pinfold/ipfs-cluster-$IPFS_CLUSTER_VERSION/bin
  if command -v ipfs-cluster-service >/dev/null && command -v ipfs-cluster-ctl >/dev/null; then return 0; fi
  if [ ! -x "$bin/ipfs-cluster-service" ] || [ ! -x "$bin/ipfs-cluster-ctl" ]; then
    [ "${PINFOLD_INSTALL:-}" != no ] && command -v go >/dev/null || return 1
    # Without the tag, a dependency does not compile with Go 1.27.
    quietly env GOBIN="$bin" go install -tags untested_go_version \
      github.com/ipfs-cluster/ipfs-cluster/cmd/ipfs-cluster-{service,ctl}@v$IPFS_CLUSTER_VERSION || return 1
  fi
  PATH=$bin:$PATH
}

provide_test_programs() {
  has_kubo || install_kubo || echo "could not install Kubo with micromamba" >&2
  has_node || use_locked_tool nodejs || echo "could not install Node.js with micromamba" >&2
  if [[ " $* " == *" daemons "* ]]; then
    provide_ipfs_cluster || echo "could not install IPFS Cluster $IPFS_CLUSTER_VERSION with go" >&2
  fi
}
