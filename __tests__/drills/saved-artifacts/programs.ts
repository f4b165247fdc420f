/** Prints the checksums of the files of Mesos, of Weave's programs, and of Node. */
export const PROGRAMS = `package=$(dpkg-query --search "$(readlink -f "$(command -v mesos-agent)")")
{ dpkg-query --listfiles "\${package%%:*}"; find /opt/weave/{home,usr} /opt/cdktf-mesos-node; } | sort | while read -r file; do
  if [ -f "$file" ]; then sha256sum "$file"; fi
done`;
