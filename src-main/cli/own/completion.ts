// The `completion` command. `completion bash` prints a script for that shell. On each Tab, the script runs `completion candidates` with the
// words that were typed so far, and that prints the suggestions for the last word, one per line.
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { withoutControls } from '../../shared/text/shell-text.ts'
import { defineCommand, type CommandContext, withAllTopics } from '../shell/command.ts'
import { allCommandNames, commandNames } from '../commands.ts'
import { readConnectionVariable } from '../connection/connection-variable.ts'
import { describeCommand } from '../help.ts'
import { joinLines } from '../shell/escaped-io.ts'
import { UsageFailure } from '../shell/failure.ts'

const candidatesCommand = 'brokerbench completion candidates'

/** The completion script for each shell. Each calls back into the CLI for suggestions. */
const scripts: Readonly<Record<string, string>> = {
  bash: `_brokerbench_quote() {
  local i char rest=$word
  word=
  for ((i = 0; i < \${#rest}; i++)); do
    char=\${rest:i:1}
    case $quote$char in
      \\"[\\\\\\"\\$\\\`]) word+=\\\\$char ;;
      \\"\\! | \\'\\') word+=$quote\\\\$char$quote ;;
      *) word+=$char ;;
    esac
  done
  # Readline takes a quote at either end for the opening or closing one.
  [[ $word == "$quote"* ]] && word=$quote$word
  [[ $word == *"$quote" ]] && word+=$quote
}
_brokerbench() {
  local word words=("\${COMP_WORDS[@]:1:COMP_CWORD}") quotes="[\\\\\\\\\\"']" typed=\${COMP_WORDS[COMP_CWORD]}
  # Finds the quote that is still open. Readline replaces only what follows it.
  local closed="^([^\\\\\\\\\\"']|\\\\\\\\.|\\"([^\\\\\\\\\\"]|\\\\\\\\.)*\\"|'[^']*')*"
  [[ $typed =~ $closed ]]
  local head=\${BASH_REMATCH[0]}
  local quote=\${typed:\${#head}:1}
  COMPREPLY=()
  while IFS= read -r word; do
    if [[ $quote == [\\"\\'] ]]; then
      word=\${word#"\${head//$quotes/}"}
      _brokerbench_quote
    else
      printf -v word %q "$word"
    fi
    COMPREPLY+=("$word")
  done < <(${candidatesCommand} "\${words[@]//$quotes/}" 2>/dev/null)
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

export const completion = defineCommand({
  summary: 'Prints what a shell needs to complete commands, options, connections, topics, groups and subjects.',
  options: {},
  isLocal: true,
  takesRawArguments: true,
  examples: ['bash > ~/.local/share/bash-completion/completions/brokerbench'],
  async run(context) {
    const [firstArgument = '', ...typedWords] = context.words
    if (firstArgument === 'candidates') {
      const candidates = await listCandidates(rejoinSplitWords(typedWords), context)
      // With its control characters escaped, a name would be that of something else.
      return context.io.write(joinLines(candidates.filter(it => withoutControls(it) === it)))
    }
    const shell = firstArgument
    const script = Object.hasOwn(scripts, shell) ? scripts[shell] : undefined
    if (script === undefined) throw new UsageFailure(`name a shell: ${Object.keys(scripts).join(', ')}`)
    await context.io.write(script)
  },
})

/** Bash splits `localhost:9092` into three words. This joins them again. */
export function rejoinSplitWords(words: readonly string[]): readonly string[] {
  const isSeparator = (word: string | undefined) => word === ':' || word === '='
  const joinedWords: string[] = []
  for (const [index, word] of words.entries()) {
    const continuesPrevious = joinedWords.length > 0 && (isSeparator(word) || isSeparator(words[index - 1]))
    if (continuesPrevious) joinedWords.push(`${joinedWords.pop()}${word}`)
    else joinedWords.push(word)
  }
  return joinedWords
}

async function listCandidates(words: readonly string[], context: CommandContext<{}>): Promise<readonly string[]> {
  const [name = '', ...argumentWords] = words
  const prefix = words.at(-1) ?? ''
  const filterByPrefix = (candidates: readonly string[]) => candidates.filter(it => it.startsWith(prefix))
  if (argumentWords.length === 0) return filterByPrefix([...allCommandNames, 'help'])
  if (name === 'help') return argumentWords.length === 1 ? filterByPrefix([...allCommandNames, 'all', 'manual']) : []
  const description = await describeCommand(name)
  if (description === undefined) return []
  const { flags, actions = {} } = description
  const previousWord = argumentWords.at(-2)
  const takesConnection =
    ['-c', '--connection', '--to-connection'].includes(previousWord ?? '') && Object.hasOwn(flags, 'connection')
  const takesSavedName =
    name === 'connections' && argumentWords.length === 2 && ['add', 'test', 'remove'].includes(previousWord ?? '')
  if ((takesConnection || takesSavedName) && !prefix.startsWith('-')) {
    const connections = (await import('../connection/client-settings.ts')).listSavedConnections(context.io)
    return filterByPrefix(connections.filter(it => takesConnection || it.isLocal !== true).map(it => it.name))
  }
  const needsNamesFromCluster =
    (previousWord === '--topic' || previousWord === '--group') && Object.hasOwn(flags, 'bootstrap-server')
  if (needsNamesFromCluster) return filterByPrefix(await fetchNames(previousWord, words, context))
  if (name === 'schemas' && argumentWords.length > 1 && !prefix.startsWith('-')) {
    const takesValue = (word = '') =>
      Object.entries(flags).some(([option, it]) => it.value !== undefined && [`--${option}`, `-${it.letter}`].includes(word))
    const [action, subject] = argumentWords
      .slice(0, -1)
      .filter((word, index) => !word.startsWith('-') && !takesValue(argumentWords[index - 1]))
    // Without candidates, the shell completes a file name.
    if (takesValue(previousWord) || action === 'list' || subject !== undefined) return []
    if (action !== undefined) return filterByPrefix(await fetchSubjects(words, context))
  }
  return filterByPrefix([...Object.keys(actions), ...Object.keys(flags).map(option => `--${option}`)])
}

/** Fetches the names of the topics or groups in the cluster that the typed words refer to. */
async function fetchNames(
  option: '--topic' | '--group',
  words: readonly string[],
  { connect, io }: CommandContext<{}>,
): Promise<readonly string[]> {
  const cluster = findTypedCluster(words, readConnectionVariable(io) ?? 'local')
  if (option === '--topic') {
    const client = await connect({ ...cluster, ...withAllTopics })
    return [...client.cluster().topics.keys()].sort()
  }
  const { groups } = await listGroups(await connect(cluster))
  return groups.map(it => it.groupId)
}

async function fetchSubjects(words: readonly string[], context: CommandContext<{}>): Promise<readonly string[]> {
  const { bootstrap, saved, configFile } = findTypedCluster(words, readConnectionVariable(context.io) ?? 'local')
  const registry = words.includes('--registry') ? words[words.indexOf('--registry') + 1] : undefined
  const given = { 'bootstrap-server': bootstrap, connection: saved, 'command-config': configFile, registry }
  const { openRegistryApi } = await import('../connection/command-api.ts')
  const list = await (await openRegistryApi({ ...context, given })).call('registry.list', {})
  return list?.subjects.map(it => it.subject) ?? []
}

/** Reads the connection options from a command line that is still being typed, and that the usual parser would therefore reject. */
function findTypedCluster(words: readonly string[], selectedConnection: string) {
  const hasOption = (...names: readonly string[]) => words.some(word => names.includes(word))
  const findValue = (...names: readonly string[]) => {
    const optionIndex = words.findIndex(word => names.includes(word))
    return optionIndex === -1 ? undefined : words[optionIndex + 1]
  }
  const [commandName = ''] = words
  // Without an address, only our own commands have a cluster.
  const usesDefault =
    commandNames.ours.includes(commandName) && !hasOption('--bootstrap-server', '-b', '--command-config', '--data')
  const defaultConnection = usesDefault ? selectedConnection : undefined
  return {
    bootstrap: findValue('--bootstrap-server', '-b'),
    saved: hasOption('--connection', '-c') ? findValue('--connection', '-c') : defaultConnection,
    configFile: findValue('--command-config'),
  }
}
