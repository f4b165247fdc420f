# shellcheck shell=bash
# Prints a line for each process of a machine, with tabs between: its control group, its name, its proportional set size (PSS) and the
# anonymous part of that. Then follows "RSS PSS PATH" for the unchanged pages of each file that it maps. Sizes are in KiB.

for process in /proc/[0-9]*; do
  GROUP=$(sed -n 's/^0:://p' "$process/cgroup") NAME=$(cat "$process/comm") awk -v OFS='\t' '
    /^[0-9a-f]+-/ { file = $6; next }
    { size[$1] = $2 }
    $1 == "Anonymous:" && file ~ /^\// && size["Pss:"] >= $2 { rss[file] += size["Rss:"] - $2; pss[file] += size["Pss:"] - $2 }
    END {
      for (file in rss) files = files OFS rss[file] " " pss[file] " " file
      if (size["Pss_Anon:"]) print ENVIRON["GROUP"], ENVIRON["NAME"], size["Pss:"], size["Pss_Anon:"] files
    }
  ' "$process/smaps" "$process/smaps_rollup" || true # it may have ended
done 2>/dev/null
