# packaging/build defines the macros that begin with holdfast_.

# The same bytes each time, and the files as they are given.
%global _buildhost holdfast
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
%global _binary_payload w6.gzdio
%global _build_id_links none
%global debug_package %{nil}
%global __os_install_post %{nil}

Name: holdfast
Version: %{holdfast_version}
Release: 1
Summary: Message broker compatible with Amazon SQS, SNS and EventBridge
License: %{holdfast_license}
AutoReqProv: no
Requires(post): coreutils
Requires(post): (systemd or shadow-utils)
Recommends: ca-certificates

%description
Holdfast works with unmodified AWS SDKs. It stores queues, topics and
in-flight messages in a durable Raft log, on one node or across a cluster.

%install
cp -Rp "%{holdfast_files}/." "%{buildroot}"

%post
if command -v systemd-sysusers > /dev/null; then
	systemd-sysusers holdfast.conf
elif ! getent passwd holdfast > /dev/null; then
	useradd --system --user-group --home-dir /var/lib/holdfast --shell /sbin/nologin holdfast
fi
[ -e /var/lib/holdfast ] || install -d -m 700 -o holdfast -g holdfast /var/lib/holdfast
if [ -d /run/systemd/system ]; then
	systemctl --system daemon-reload || true
fi

# Never a restart: unattended upgrades reach all members of a cluster at once.
if [ "$1" -gt 1 ]; then
	echo 'holdfast: not restarted. To use this version, run this on one member at a time: systemctl restart holdfast'
else
	echo 'holdfast: not started. Check /etc/holdfast/holdfast.yaml, then run: systemctl enable --now holdfast'
fi

%preun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
	systemctl disable --now holdfast.service || true
fi

%postun
[ "$1" -eq 0 ] || exit 0
if [ -d /run/systemd/system ]; then
	systemctl --system daemon-reload || true
fi
if [ -d /var/lib/holdfast ]; then
	echo 'holdfast: the data directory /var/lib/holdfast was not removed.'
fi

%files
%defattr(644,root,root,755)
%attr(755,root,root) /usr/bin/holdfast
%dir /etc/holdfast
%config(noreplace) /etc/holdfast/holdfast.yaml
/usr/lib/systemd/system/holdfast.service
/usr/lib/sysusers.d/holdfast.conf
/usr/share/bash-completion/completions/holdfast
/usr/share/fish/vendor_completions.d/holdfast.fish
/usr/share/zsh/site-functions/_holdfast
%doc /usr/share/doc/holdfast
%doc /usr/share/man/man*/*
%license /usr/share/licenses/holdfast
