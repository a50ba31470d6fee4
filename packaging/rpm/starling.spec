# bin/lib/package-rpm stages the files, and the scripts that the Debian package also runs.

# rpm 4.14 reads these formats, also in FIPS mode.
%global _rpmformat 4
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8
# A stripped or repacked file would invalidate the start-up cache.
%global __os_install_post %{nil}
%global debug_package %{nil}
# These links would conflict with those of an installed JDK of the same build.
%global _build_id_links none
%global _buildhost packages.invalid
%global use_source_date_epoch_as_buildtime 1
%global dropins /usr/lib/systemd/system/starling.service.d

Name: starling
Version: %{starling_version}
Release: 1
Summary: Layer 2 failover of service IP addresses
License: Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND EPL-2.0 AND MIT AND BSD-2-Clause
# The private runtime must not provide libjvm.so to other packages.
AutoReqProv: no
Requires: glibc >= 2.28, libpcap.so.1()(64bit), %{starling_libraries}
Requires: bash, coreutils, grep, iproute, systemd >= 239, util-linux
Requires(post,preun,postun): coreutils, grep, systemd
Recommends: procps-ng
Suggests: bash-completion, frr >= 8.4

%description
Starling keeps a service IP reachable when its host or application fails.
It announces the IP by ARP, IPv6 neighbour discovery or BGP.
The package contains its own Java runtime.

%install
mkdir -p %{buildroot}
mv %{_sourcedir}/root/* %{buildroot}/

%post
# No script reloads firewalld, which would drop the runtime rules.
[ -e /etc/starling ] || install -d -m 755 /etc/starling

%triggerin -- systemd >= 244
install -m 644 /usr/share/starling/00-systemd-244.conf %{dropins}/

%posttrans
# Only now has rpm deleted the old version's jars, which must stay out of the new class path.
set -- configure
%include %{_sourcedir}/postinst

%preun
[ "$1" = 0 ] || exit 0
# firewalld refuses a configuration that names an unknown service.
if [ ! -e /etc/firewalld/services/starling.xml ] &&
  grep -rqsE --include='*.xml' 'service( name)?=.starling[^-_[:alnum:]]' /etc/firewalld; then
  install -D -m 644 -t /etc/firewalld/services /usr/lib/firewalld/services/starling.xml &&
    echo "starling: kept /etc/firewalld/services/starling.xml, because a firewall rule names it."
fi
set -- remove
%include %{_sourcedir}/prerm

%postun
[ "$1" = 0 ] || exit 0
set -- purge
%include %{_sourcedir}/postrm

%files
%defattr(-,root,root,-)
# Each upgrade would reset the owner and the mode of a packaged folder.
%ghost %dir %verify(not mode user group) /etc/starling
/usr/bin/*
/usr/lib/firewalld/services/starling.xml
/usr/lib/starling
/usr/lib/systemd/system/starling.service
/usr/lib/systemd/system/starling-shutdown.service
%dir %{dropins}
%ghost %attr(644,root,root) %{dropins}/00-systemd-244.conf
/usr/share/bash-completion/completions/starling
/usr/share/starling
/usr/share/zsh/site-functions/_starling
%doc /usr/share/doc/starling
%doc /usr/share/man/man1/*
%license /usr/share/licenses/starling
