# shellcheck shell=bash
# Sourced: downloads the packages of one Debian release on any machine with apt, without root. apt
# verifies them with Debian's keys. The machine's own lists and preferences stay out of it.
#   debian_open SUITE ARCH FOLDER   keeps the lists in FOLDER, an absolute path
#   debian_update KIND ...          fetches the lists of these kinds: deb, deb-src
#   debian_apt ARGUMENT ...         apt-get with those lists
# The servers are DEBIAN_MIRROR and DEBIAN_SECURITY_MIRROR, or this machine's, or Debian's defaults.

debian_fail() {
  printf '%s: %s\n' "${0##*/}" "$1" >&2
  exit 1
}

debian_open() {
  debian_suite=$1 debian_arch=$2 debian_folder=$3
  command -v apt-get >/dev/null || debian_fail "needs Debian's packages, and there is no apt here"
  mkdir -p "$debian_folder"/{lists/partial,none}
  : >"$debian_folder/status"
}

debian_apt() {
  local in=$debian_folder
  timeout --foreground --verbose 3600 apt-get -o APT::Sandbox::User=root \
    -o "APT::Architecture=$debian_arch" -o "APT::Architectures=$debian_arch" \
    -o "Dir::Etc::sourcelist=$in/sources.list" -o "Dir::Etc::sourceparts=$in/none" \
    -o "Dir::Etc::preferences=$in/none/file" -o "Dir::Etc::preferencesparts=$in/none" \
    -o "Dir::State::lists=$in/lists" -o "Dir::State::status=$in/status" \
    -o "Dir::Cache::pkgcache=$in/known" -o Dir::Cache::srcpkgcache= \
    -o APT::Default-Release= -o Acquire::Languages=none "$@"
}

# shellcheck disable=SC2016 # apt expands it
debian_own_mirror() { apt-get indextargets --format '$(REPO_URI)' "Label: $1" | sed -n 1p; }

# python-apt-common lists the default servers of Debian, also on Ubuntu.
debian_default_mirror() { # GREP-ARGUMENT ...
  sed -n 's/^BaseURI: *//p' /usr/share/python-apt/templates/Debian.info 2>/dev/null |
    grep --max-count=1 "$@" || true
}

debian_update() {
  local kind keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  local main=${DEBIAN_MIRROR:-$(debian_own_mirror Debian)}
  local security=${DEBIAN_SECURITY_MIRROR:-$(debian_own_mirror Debian-Security)}
  if [[ -z $main ]]; then
    main=$(debian_default_mirror --invert-match security)
    security=${security:-$(debian_default_mirror security)}
    # The list names only the host of the security archive.
    [[ -n ${DEBIAN_SECURITY_MIRROR:-} || ! $security =~ //[^/]+/?$ ]] ||
      security=${security%/}/debian-security
  fi
  [[ -n $main ]] || debian_fail "apt knows no Debian server here; run apt-get update on Debian,
install python-apt-common on Ubuntu, or set DEBIAN_MIRROR"
  [[ -e $keyring ]] || debian_fail "$keyring is missing; install debian-archive-keyring"
  [[ -n $security ]] || echo "${0##*/}: no security updates without DEBIAN_SECURITY_MIRROR" >&2
  for kind; do
    echo "$kind [signed-by=$keyring] $main $debian_suite main"
    [[ -z $security ]] || echo "$kind [signed-by=$keyring] $security $debian_suite-security main"
  done >"$debian_folder/sources.list"
  debian_apt --quiet=2 --error-on=any update >&2 ||
    debian_fail "apt could not fetch the lists of Debian $debian_suite; check the network, or set
DEBIAN_MIRROR and DEBIAN_SECURITY_MIRROR to servers that have them"
}
