# The portable archive as an RPM. packaging/rpm builds it, and defines the kiln_* macros.

# The files are packed as they are in the archive.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The rpm of EL 8 can read this payload.
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8
# A reproducible build.
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: kiln
Version: %{kiln_version}
Release: %{kiln_release}
Summary: Declarative deployment and management of OVN
License: Apache-2.0
Source0: %{kiln_archive}
# The bundled libraries are private: no other package may take its C library from here.
AutoReqProv: no
Requires: /bin/sh, coreutils, curl, openssh-clients
Recommends: git-core

%description
Compares an OVN deployment with its TOML configuration, shows a plan, and
applies it over SSH. Includes a network provider for oVirt, and the hooks for
vdsm. The licences of the bundled libraries are in
/usr/share/doc/kiln/libraries.

%prep
%setup -q

%install
mkdir -p %{buildroot}/opt/kiln/lib %{buildroot}/opt/kiln/libexec %{buildroot}/usr/bin %{buildroot}/etc/kiln-serve
mv bin %{buildroot}/opt/kiln/
mv lib/kiln %{buildroot}/opt/kiln/lib/
mv libexec/kiln %{buildroot}/opt/kiln/libexec/
ln -s ../../opt/kiln/bin/kiln %{buildroot}/usr/bin/kiln
mv share/zsh/vendor-completions share/zsh/site-functions
mv lib libexec share %{buildroot}/usr/

# The scriptlets must also succeed in an image build, where systemd is missing or does not run.
%post
if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi

%preun
if [ "$1" = 0 ]; then
  for unit in %{kiln_units}; do
    case $unit in
      *@.*) instances="${unit%%%%@*}@*.${unit##*.}" ;;
      *) instances=$unit ;;
    esac
    if [ -d /run/systemd/system ]; then systemctl stop "$instances" || :; fi
    systemctl --no-reload disable "$unit" > /dev/null 2>&1 || :
  done
fi

%postun
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  if [ "$1" != 0 ]; then systemctl try-restart kiln-serve.service || :; fi
fi

%files
/opt/kiln
/usr/bin/kiln
/usr/lib/firewalld/services/*.xml
/usr/lib/systemd/system/*
/usr/libexec/vdsm/hooks/*/50_kiln
/usr/share/bash-completion/completions/kiln
/usr/share/fish/vendor_completions.d/kiln.fish
/usr/share/zsh/site-functions/_kiln
/usr/share/kiln
/usr/share/man/man1/*
%dir /usr/share/doc/kiln
%doc /usr/share/doc/kiln/*.md
%doc /usr/share/doc/kiln/docs
%doc /usr/share/doc/kiln/examples
%license /usr/share/doc/kiln/copyright
%license /usr/share/doc/kiln/libraries
# The package owns no file in here, so an upgrade or a removal leaves the configuration as it is.
%dir %attr(0700, root, root) /etc/kiln-serve
