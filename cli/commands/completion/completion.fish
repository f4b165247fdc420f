# Completion for cdktf-mesos. With --no, npx runs the project's own program, and never installs one.
if not command -q cdktf-mesos
    function cdktf-mesos
        npx --no -- cdktf-mesos $argv
    end
end

function __cdktf_mesos
    set -l words (commandline -opc)
    set -l begun (commandline -ct)
    test $words[1] = npx; and set -e words[1]
    set -e words[1]
    set -l program node_modules/.bin/cdktf-mesos
    test -x $program; or set program (command -s cdktf-mesos); or return
    printf '%s\n' $words "$begun" | $program completion fish --candidates 2>/dev/null | string match -er .
    or __fish_complete_path "$begun"
end

complete -c cdktf-mesos -c cdktf-mesos-tools -c sock-shop -f -a '(__cdktf_mesos)'
complete -c npx -n '__fish_seen_subcommand_from cdktf-mesos cdktf-mesos-tools sock-shop' -f -a '(__cdktf_mesos)'
