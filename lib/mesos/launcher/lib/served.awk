# Reads a view, see view.sh, and prints the copies that may get requests, as the routers read them. "leaving" has frameworks that are about
# to end, with spaces around each. Lines that it has printed earlier may follow the view: they stay if that lacks their copy.
#
# Of several tasks of one copy, the healthy one that started last serves, because the other is about to end. Copies whose health is in doubt
# serve only if their service has no others.

$1 == "routed" && NF == 9 {
  known[$2]
  service = $2
  sub(/-[0-9]+$/, "", service)
  if (!(service in best)) best[service] = 0
  if ($5 == 0 || index(leaving, " " $3 " ")) next
  if ($5 > best[service]) best[service] = $5
  if ($5 > rank[$2] || ($5 == rank[$2] && $7 > started[$2])) {
    rank[$2] = $5
    started[$2] = $7
    of[$2] = service
    target[$2] = $6 " " $9
  }
}

NF == 4 && !($4 in known)

END {
  for (copy in of) if (rank[copy] == best[of[copy]]) print of[copy], target[copy], copy
  for (service in best) if (best[service] == 0) print service
}
