/**
 * Generates the scripts that complete commands, flags and their values in bash, zsh and fish. Each script finds the
 * command among the words typed so far, and falls back to completing file names.
 */

/** @typedef {import('./commands.mjs').Described} Described */

/**
 * The scripts, by their paths below `share`.
 * @param {Described[]} commands
 * @returns {Record<string, string>}
 */
export function completions(commands) {
  return {
    'bash-completion/completions/tocsin': bash(commands),
    'zsh/vendor-completions/_tocsin': zsh(commands),
    'fish/vendor_completions.d/tocsin.fish': fish(commands),
  };
}

/** @param {Described[]} commands */
function bash(commands) {
  return `# bash completion for tocsin
${candidatesFunction(commands)}

_tocsin() {
  local current=\${COMP_WORDS[COMP_CWORD]} before=("\${COMP_WORDS[@]:1:COMP_CWORD-1}")
  # bash splits --flag=value into three words.
  if [[ $current == = ]]; then current=
  elif [[ \${COMP_WORDS[COMP_CWORD-1]} == = ]]; then before=("\${COMP_WORDS[@]:1:COMP_CWORD-2}")
  fi
  COMPREPLY=($(compgen -W "$(_tocsin_candidates "$current" "\${before[@]}")" -- "$current"))
}
complete -o default -F _tocsin tocsin
`;
}

/** @param {Described[]} commands */
function zsh(commands) {
  return `#compdef tocsin
${candidatesFunction(commands)}

local -a before=("\${(@)words[2,CURRENT-1]}")
compset -P '--*=' && before+=("\${IPREFIX%=}")
compadd -- $(_tocsin_candidates "$PREFIX" "\${before[@]}") || _files
`;
}

/**
 * A function for bash and zsh: given the current word and those before it, it prints the candidates.
 * @param {Described[]} commands
 */
function candidatesFunction(commands) {
  const anyOf = (texts) => texts.map((text) => `'${text}'`).join('|');
  const print = (texts, words) => `    ${anyOf(texts)}) echo '${words.join(' ')}' ;;`;
  const values = commands.flatMap(({ options, paths }) =>
    options
      .filter(({ argChoices }) => argChoices !== undefined)
      .map((option) => {
        const calls = paths.flatMap((each) => flagsOf(option).map((flag) => `${each} ${flag}`));
        return print(calls, option.argChoices).replace(' ;;', '; return ;;');
      }),
  );
  const groups = commands.filter(({ subcommands }) => subcommands.length > 0);
  return `_tocsin_candidates() {
  local current=$1 called=tocsin last= word
  shift
  for word in "$@"; do
    last=$word
    case "$called $word" in
    ${anyOf(commands.slice(1).flatMap(({ paths }) => paths))}) called="$called $word" ;;
    esac
  done
  case "$called $last" in
${values.join('\n')}
  esac
  if [[ $current == -* ]]; then case $called in
${commands.map(({ options, paths }) => print(paths, options.flatMap(flagsOf))).join('\n')}
  esac; else case $called in
${groups
  .map(({ paths, subcommands }) =>
    print(
      paths,
      subcommands.map((each) => each.name()),
    ),
  )
  .join('\n')}
  esac; fi
}`;
}

/** @param {Described[]} commands */
function fish(commands) {
  const quote = (text) => `'${text.replaceAll(/['\\]/g, '\\$&')}'`;
  const lines = commands.flatMap(({ options, paths, subcommands }) => {
    const start = `complete -c tocsin -n "__tocsin_is ${paths.map(quote).join(' ')}"`;
    const flags = options.map((option) => {
      const names = flagsOf(option).map((flag) =>
        flag.replace(/^--?/, (dashes) => (dashes === '-' ? '-s ' : '-l ')),
      );
      const choices = option.argChoices && `-x -a ${quote(option.argChoices.join(' '))}`;
      const value = choices ?? (option.required ? '-r' : '');
      return `${start} ${names.join(' ')} ${value} -d ${quote(option.description)}`;
    });
    return [
      ...subcommands.map((each) => `${start} -f -a ${each.name()} -d ${quote(each.description())}`),
      ...flags,
    ];
  });
  return `# fish completion for tocsin
function __tocsin_is
    set -l known ${commands.flatMap(({ paths }) => paths.map(quote)).join(' ')}
    set -l called tocsin
    for word in (commandline -opc)[2..]
        contains -- "$called $word" $known; and set called "$called $word"
    end
    contains -- $called $argv
end
${lines.join('\n')}
`;
}

/** @param {import('commander').Option} option */
function flagsOf({ long, short }) {
  return [short, long].filter((flag) => flag !== undefined);
}
