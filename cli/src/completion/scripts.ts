/** Shell scripts that ask this program (`radondb __complete WORDS…`) what can stand where the cursor is. */
export const SHELLS = Object.freeze(['bash', 'zsh', 'fish', 'powershell'] as const);
export type Shell = (typeof SHELLS)[number];

export function completionScript(shell: Shell): string {
  return { bash: BASH, zsh: ZSH, fish: FISH, powershell: POWERSHELL }[shell];
}

const BASH = `# bash completion of radondb: source <(radondb completion bash)
_radondb() {
  local out directive
  local words=("\${COMP_WORDS[@]:1:COMP_CWORD}")
  # bash takes ":" and "=" for ends of words; names of ours have neither.
  out=$(radondb __complete "\${words[@]}" 2>/dev/null) || return
  directive=\${out##*:}
  out=\${out%:*}
  COMPREPLY=()
  while IFS=$'\\t' read -r word _; do
    [[ -n $word ]] && COMPREPLY+=("$word")
  done <<< "$out"
  if [[ $directive == 0 ]]; then
    compopt -o default
    COMPREPLY=()
  fi
}
complete -F _radondb radondb
`;

const ZSH = `#compdef radondb
# zsh completion of radondb: source <(radondb completion zsh)
_radondb() {
  local out directive line
  local -a candidates
  out=$(radondb __complete "\${(@)words[2,CURRENT]}" 2>/dev/null) || return
  directive=\${out##*:}
  if [[ $directive == 0 ]]; then
    _files
    return
  fi
  for line in "\${(@f)\${out%:*}}"; do
    [[ -n $line ]] && candidates+=("\${line//$'\\t'/:}")
  done
  _describe radondb candidates
}
compdef _radondb radondb
`;

const FISH = `# fish completion of radondb: radondb completion fish | source
function __radondb_complete
  set -l words (commandline -opc) (commandline -ct | string collect --allow-empty)
  set -l out (radondb __complete $words[2..-1] 2>/dev/null)
  if test "$out[-1]" = ":0"
    __fish_complete_path (commandline -ct)
    return
  end
  for line in $out[1..-2]
    echo $line
  end
end
complete -c radondb -f -a '(__radondb_complete)'
`;

const POWERSHELL = `# PowerShell completion of radondb: radondb completion powershell | Out-String | Invoke-Expression
Register-ArgumentCompleter -Native -CommandName radondb -ScriptBlock {
  param($wordToComplete, $commandAst, $cursorPosition)
  $words = @($commandAst.CommandElements | Select-Object -Skip 1 | ForEach-Object { $_.ToString() })
  if ($wordToComplete -eq '') { $words += '' }
  radondb __complete @words 2>$null | Where-Object { -not $_.StartsWith(':') } | ForEach-Object {
    $word, $what = $_ -split "\`t", 2
    if (-not $what) { $what = $word }
    [System.Management.Automation.CompletionResult]::new($word, $word, 'ParameterValue', $what)
  }
}
`;
