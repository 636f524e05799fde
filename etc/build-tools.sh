# Sourced by ./pinfold, ./dev and .ci/run: finds the build tools and installs missing ones.
#
# require_tools jdk [maven]    sets JAVA_HOME if the tools are available; otherwise prints what to install and exits
# may_install                  returns 0 if the user is root, apt-get exists and PINFOLD_INSTALL is not "no"
# install_package NAME...      installs the first of the named packages that is available
#
# shellcheck source=etc/find-jdk.sh
. "${BASH_SOURCE[0]%/*}/find-jdk.sh"
# shellcheck source=etc/other-debian.sh
. "${BASH_SOURCE[0]%/*}/other-debian.sh"

# The Debian release that provides the JDK for older releases, and the directory for that JDK, which find_jdk searches.
readonly DEBIAN_WITH_JDK=trixie FOLDER_OF_JDK=/opt/java/openjdk-$REQUIRED_JAVA

# The Maven release that install_maven provides, and its directory, which find_maven searches.
readonly MAVEN_RELEASE=3.10.3
readonly FOLDER_OF_MAVEN=/opt/apache-maven-$MAVEN_RELEASE

# Returns 0 if Maven 3.10 or newer is on the PATH, which it extends if necessary. Reading the version from the name of a library
# avoids starting a JVM. The build itself checks a Maven with another layout.
find_maven() {
  local program
  [ ! -x "$FOLDER_OF_MAVEN/bin/mvn" ] || PATH=$FOLDER_OF_MAVEN/bin:$PATH
  program=$(command -v mvn) && program=$(readlink -f "$program") || return 1
  ! compgen -G "${program%/bin/*}/lib/maven-core-3.[0-9x].*" >/dev/null
}

say() { printf 'pinfold: %s\n' "$*" >&2; }

# Fills the array "missing" with the named tools that are not installed.
look_for() {
  local tool
  missing=()
  for tool in "$@"; do
    case "$tool" in
      jdk) find_jdk || missing+=(jdk) ;;
      maven) find_maven || missing+=(maven) ;;
    esac
  done
}

names_of() {
  case "$*" in
    jdk) echo "a JDK $REQUIRED_JAVA or newer" ;;
    maven) echo 'Maven 3.10 or newer' ;;
    *) echo "$(names_of jdk) and $(names_of maven)" ;;
  esac
}

require_tools() {
  local missing tool
  look_for "$@"
  [ ${#missing[@]} != 0 ] || return 0
  if may_install; then
    say "installing $(names_of "${missing[@]}"); set PINFOLD_INSTALL=no to disable automatic installation"
    for tool in "${missing[@]}"; do "install_$tool" || true; done
    look_for "$@"
    [ ${#missing[@]} != 0 ] || return 0
  fi
  say "this command requires $(names_of "${missing[@]}"): install the package openjdk-$REQUIRED_JAVA-jdk-headless (or temurin-$REQUIRED_JAVA-jdk) and Apache Maven, or run ${root:-.}/dev tools as root"
  exit 1
}

may_install() { [ "${PINFOLD_INSTALL:-}" != no ] && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; }

# Runs a command and shows its output only if it fails.
quietly() {
  local log status=0
  log=$(mktemp)
  "$@" >"$log" 2>&1 </dev/null || status=$?
  [ $status = 0 ] || tail -n 20 "$log" >&2
  rm -f "$log"
  return $status
}

package_lists_are_new=false

install_package() {
  local package
  # If the update fails, the existing package lists may still suffice.
  $package_lists_are_new || quietly apt-get update -q || true
  package_lists_are_new=true
  for package in "$@"; do
    if apt-cache show "$package" >/dev/null 2>&1; then
      say "installing the package $package"
      DEBIAN_FRONTEND=noninteractive quietly apt-get install -y -q --no-install-recommends "$package"
      return
    fi
  done
  return 1
}

# Distributions package an older Maven, which downloads the required one from the user's configured repositories.
install_maven() {
  command -v mvn >/dev/null || install_package maven || return 1
  say "unpacking Maven $MAVEN_RELEASE into $FOLDER_OF_MAVEN"
  (cd / && quietly mvn -B dependency:unpack -Dartifact="org.apache.maven:apache-maven:$MAVEN_RELEASE:tar.gz:bin" \
    -DoutputDirectory="${FOLDER_OF_MAVEN%/*}" -DmarkersDirectory="$FOLDER_OF_MAVEN")
}

install_jdk() {
  install_package "openjdk-$REQUIRED_JAVA-jdk-headless" "temurin-$REQUIRED_JAVA-jdk" && return 0
  [ -n "$(debian_mirror)" ] && [ ! -e "$FOLDER_OF_JDK" ] || return 1
  install_package patchelf || return 1
  say "this distribution has no JDK $REQUIRED_JAVA package; unpacking the JDK from Debian $DEBIAN_WITH_JDK into $FOLDER_OF_JDK"
  quietly unpack_jdk
}

# Unpacks a JDK that requires a newer C library than the machine has, together with a private copy of that library.
unpack_jdk() (
  set -e
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  use_debian "$work/apt" "$DEBIAN_WITH_JDK"
  cd "$work"
  apt-get download -q "openjdk-$REQUIRED_JAVA-jdk-headless" "openjdk-$REQUIRED_JAVA-jre-headless" libc6 libstdc++6 libgcc-s1 zlib1g
  for package in *.deb; do dpkg-deb -x "$package" root; done
  jdk=$(echo root/usr/lib/jvm/java-"$REQUIRED_JAVA"-openjdk-*)

  # Replace the symbolic links into /etc with the configuration files from the package.
  find "$jdk" -type l -lname "/etc/java-$REQUIRED_JAVA-openjdk/*" | while read -r link; do
    target=$(readlink "$link")
    rm "$link"
    cp "root$target" "$link"
  done
  find root/usr/lib/*-linux-gnu* -maxdepth 1 -name 'lib*.so.*' -exec cp -L {} "$jdk/lib/" ';'
  loader=$(basename "$(patchelf --print-interpreter "$jdk/bin/java")")
  cp -L "$(find root/usr/lib -name "$loader" | head -n 1)" "$jdk/lib/"
  for program in "$jdk"/bin/* "$jdk/lib/jspawnhelper"; do
    # shellcheck disable=SC2016
    patchelf --set-interpreter "$FOLDER_OF_JDK/lib/$loader" --force-rpath --set-rpath '$ORIGIN:$ORIGIN/../lib' "$program"
  done
  mkdir -p "${FOLDER_OF_JDK%/*}"
  chmod -R go+rX "$jdk"
  mv "$jdk" "$FOLDER_OF_JDK"
  "$FOLDER_OF_JDK/bin/java" -version
)
