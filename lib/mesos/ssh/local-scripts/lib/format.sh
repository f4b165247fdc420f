# shellcheck shell=bash
# The format of what a deploy stores, as in lib/contracts/format.ts. Sourced; holds a constant.

# Masters refuse the commands of a deploy without this argument.
# shellcheck disable=SC2034 # used by the scripts that source this file
readonly FORMAT_OPTION=--format=7
