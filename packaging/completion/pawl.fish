# Completion of pawl for fish. The program computes the candidates from its command table.

function __pawl_complete
    set -l words (commandline --current-process --tokenize --cut-at-cursor)
    set -l typed (commandline --current-token --cut-at-cursor)
    for line in ($words[1] --complete $words[2..] "$typed" 2>/dev/null)
        if test "$line" = :files
            set -l option (string match --regex -- '^--[^=]*=' "$typed")
            set -l path (string replace --regex -- '^--[^=]*=' '' "$typed")
            string replace --regex -- '^' "$option" (__fish_complete_path "$path")
        else
            printf '%s\n' $line
        end
    end
end

complete --command pawl --no-files --arguments '(__pawl_complete)'
