#!/usr/bin/env bash
# Builds the images server, agent and kubo without a registry. In the working directory, NAME links to each image's root file
# system, and NAME.json has its configuration.
#
# Usage: build-images.sh CHECKOUT DIRECTORY_OF_BUILDAH IPFS_PROGRAM
set -euo pipefail
checkout=$1 tools=$2 ipfs=$3

echo '{"default": [{"type": "insecureAcceptAnything"}]}' >policy.json
printf '[engine]\nhelper_binaries_dir = ["%s"]\n' "$tools/../lib/podman" >containers.conf
export CONTAINERS_CONF=$PWD/containers.conf BUILDAH_ISOLATION=chroot BUILDAH_FORMAT=docker TMPDIR=$PWD
buildah() { "$tools/buildah" --root "$PWD/storage" --runroot "$PWD/run" --storage-driver vfs "$@"; }
options=(--signature-policy policy.json --pull=never --network host --ulimit nofile=4096:4096 --ulimit nproc=4096:4096)

# The base has this machine's copies of the packages that a minimal Debian system has.
base=$(buildah from "${options[@]}" scratch)
root=$(buildah mount "$base")
mkdir -p "$root"/{usr/{bin,sbin,lib,lib64},var/lib/dpkg/{info,updates},etc,dev,proc,sys,run}
install -d -m 1777 "$root/tmp"
ln -s usr/{bin,sbin,lib,lib64} "$root/"
# shellcheck disable=SC2016
dpkg-query -W -f '${Essential} ${Package}\n' | sed -n 's/^yes //p' |
  xargs apt-cache depends --recurse --important --installed passwd libstdc++6 | grep '^[a-z]' |
  grep -Fxf <(dpkg-query -W -f '${db:Status-Status} ${Package}\n' | sed -n 's/^installed //p') | sort -u >packages
xargs dpkg-query --status <packages >"$root/var/lib/dpkg/status"
cp /var/lib/dpkg/info/format "$root/var/lib/dpkg/info/"
xargs dpkg-query --listfiles <packages | grep '^/' >files
# ldconfig can have pointed a package's link to a newer library that belongs to no package.
grep -F .so files | xargs realpath --canonicalize-missing | cat files - | grep -E '^/(usr/)?(s?bin|lib|lib64|share/dpkg)/' |
  tar -c --no-recursion --ignore-failed-read -T - | tar -x --keep-directory-symlink -C "$root"
cp /usr/share/base-passwd/passwd.master "$root/etc/passwd"
cp /usr/share/base-passwd/group.master "$root/etc/group"
buildah config --env PATH=/usr/local/bin:/usr/sbin:/usr/bin "$base"
buildah commit --signature-policy policy.json "$base" localhost/base

# Kubo's own image is in a registry too.
install -D "$ipfs" "$root/usr/local/bin/ipfs"
ln -s "$root" kubo
buildah inspect "$base" >kubo.json

for image in agent server; do
  buildah build "${options[@]}" --build-arg BASE=localhost/base --target $image -t localhost/$image \
    -f "$checkout/etc/packages/Containerfile" "$checkout/target/packages"
  container=$(buildah from "${options[@]}" localhost/$image)
  buildah run "$container" pinfold version
  ln -s "$(buildah mount "$container")" $image
  buildah inspect --type image localhost/$image >$image.json
done
