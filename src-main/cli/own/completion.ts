import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { command, type CommandContext } from '../shell/command.ts'
import { allCommandNames, commandNames } from '../commands.ts'
import { describeCommand } from '../help.ts'
import { UsageFailure } from '../shell/failure.ts'

const candidatesCommand = 'brokerbench completion candidates'

/** The completion script for each shell. Each calls back into the CLI for suggestions. */
const scripts: Readonly<Record<string, string>> = {
  bash: `_brokerbench() {
  local IFS=$'\\n'
  COMPREPLY=($(${candidatesCommand} "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F _brokerbench brokerbench
`,
  zsh: `#compdef brokerbench
_brokerbench() {
  local -a found
  found=(\${(f)"$(${candidatesCommand} "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  (( $#found )) && compadd -a found || _files
}
compdef _brokerbench brokerbench
`,
  fish: `complete -c brokerbench -a '(${candidatesCommand} (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'
`,
}

export const completion = command({
  summary: 'Prints what a shell needs to complete commands, options, topics and groups.',
  options: {},
  isLocal: true,
  takesWords: true,
  examples: ['bash > ~/.local/share/bash-completion/completions/brokerbench'],
  async run(context) {
    const [shell = '', ...words] = context.words
    if (shell === 'candidates') {
      const candidates = await listCandidates(joinedAddresses(words), context)
      return context.io.write(candidates.map(it => `${it}\n`).join(''))
    }
    const script = Object.hasOwn(scripts, shell) ? scripts[shell] : undefined
    if (script === undefined) throw new UsageFailure(`name a shell: ${Object.keys(scripts).join(', ')}`)
    await context.io.write(script)
  },
})

/** Bash splits `localhost:9092` into three words. This joins them again. */
export function joinedAddresses(words: readonly string[]): readonly string[] {
  const isSeparator = (word: string | undefined) => word === ':' || word === '='
  const joined: string[] = []
  for (const [index, word] of words.entries()) {
    const continuesPrevious = joined.length > 0 && (isSeparator(word) || isSeparator(words[index - 1]))
    if (continuesPrevious) joined.push(`${joined.pop()}${word}`)
    else joined.push(word)
  }
  return joined
}

async function listCandidates(words: readonly string[], context: CommandContext<{}>): Promise<readonly string[]> {
  const [name = '', ...others] = words
  const prefix = words.at(-1) ?? ''
  const matching = (all: readonly string[]) => all.filter(it => it.startsWith(prefix))
  if (others.length === 0) return matching([...allCommandNames, 'help'])
  if (name === 'help') return others.length === 1 ? matching([...allCommandNames, 'manual']) : []
  const description = await describeCommand(name)
  if (description === undefined) return []
  const { flags, actions = {} } = description
  const before = others.at(-2)
  const isAboutCluster = (before === '--topic' || before === '--group') && Object.hasOwn(flags, 'bootstrap-server')
  if (isAboutCluster) return matching(await fetchNames(before, words, context))
  return matching([...Object.keys(actions), ...Object.keys(flags).map(option => `--${option}`)])
}

/** Names of topics or groups in the cluster that the command line refers to. */
async function fetchNames(option: string, words: readonly string[], { connect }: CommandContext<{}>): Promise<readonly string[]> {
  const has = (...names: readonly string[]) => words.some(word => names.includes(word))
  const findValue = (...names: readonly string[]) =>
    has(...names) ? words[words.findIndex(word => names.includes(word)) + 1] : undefined
  const mayUseApp = commandNames.ours.includes(words[0] ?? '') && !has('--bootstrap-server', '-b', '--command-config', '--data')
  const defaultConnection = mayUseApp ? 'local' : undefined
  const client = await connect({
    bootstrap: findValue('--bootstrap-server', '-b'),
    saved: has('--connection', '-c') ? findValue('--connection', '-c') : defaultConnection,
    configFile: findValue('--command-config'),
    topics: option === '--topic' ? null : [],
  })
  if (option === '--topic') return [...client.cluster().topics.keys()].sort()
  return (await listGroups(client)).groups.map(it => it.groupId)
}
