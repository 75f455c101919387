# Completion of holdfast for fish. In config.fish: holdfast completion fish | source

function __holdfast_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program (string replace -r '^~/' "$HOME/" -- $words[1])
    type -q -- $program; or return
    set -l escaped (string escape -- $words)
    set -l candidates (printf %s "$escaped $current" | $program complete 2>/dev/null)
    set -l flag (string match -r -- '^--[^=]*=' "$current")
    if test "$candidates" = :files
        # What fish offers for a command that it does not know.
        complete -C "__holdfast_files $current"
    else
        string join \n -- "$flag"$candidates
    end
end

complete -c holdfast -f -a '(__holdfast_complete)'
