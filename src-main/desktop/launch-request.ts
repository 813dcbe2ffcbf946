// Decides from the desktop app's command line whether to open a window, run a command without one, or print help. The arguments are split
// into *options* of the window and *words* (positional arguments). Unknown options are skipped, because they may be meant for Chromium.
//
//   brokerbench --brokers 1 kafka:9092  →  { kind: 'window', args: ['--brokers', '1'], open: 'kafka:9092' }
//   brokerbench serve --brokers 1       →  { kind: 'command', name: 'serve', args: ['--brokers', '1'] }
import { ownCommands, serverOnlyFlags, windowCommand } from '../setup/flags.mjs'
import { commands as clusterCommands } from '../cli/commands.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { closest } from '../../broker-core/kafka/base/closest-name.ts'

/** Commands that run without a window. Each has an entry script of the same name in the build, such as `serve.js`. */
const entryCommands = ['serve', 'proxy', 'scenario', 'export', 'broker', 'format'] as const
/** The script `kafka-commands` runs all of `clusterCommands`, such as `topics`. */
type EntryName = (typeof entryCommands)[number] | 'kafka-commands'

export interface WindowRequest {
  readonly kind: 'window'
  /** Options that `serve` also accepts. */
  readonly args: readonly string[]
  /** `HOST:PORT` or a log directory to show instead of the local cluster. */
  readonly open: string | undefined
  /** The id of the saved connection to show first. */
  readonly connection: string | undefined
}

export type LaunchRequest =
  /** `of` is the command to show help for. */
  | { readonly kind: 'help'; readonly of?: string | undefined }
  | { readonly kind: 'manual'; readonly words: readonly string[] }
  | { readonly kind: 'version' }
  | { readonly kind: 'command'; readonly name: EntryName; readonly args: readonly string[] }
  | WindowRequest

const windowFlags = new Map(Object.entries(windowCommand.flags).map(([name, flag]) => [`--${name}`, flag]))
/** True for options that configure the cluster. The others select what the window shows. */
const isAboutCluster = (option: string): boolean => option !== '--open' && Object.hasOwn(ownCommands.serve.flags, option.slice(2))

interface LaunchContext {
  /** True when run from source as `electron PATH …`, where the first word is the path of the app. */
  readonly hasAppPath: boolean
  readonly isFolder: (path: string) => boolean
}

const isCommand = (word: string): boolean =>
  [...entryCommands, 'open', 'help'].some(command => command === word) || Object.hasOwn(clusterCommands, word)

/** Whether a word looks like a link, an address with a port, or a path. */
const isTarget = (word: string, isFolder: LaunchContext['isFolder']): boolean =>
  /^(kafka|file):|:\d+$|[/\\]|^[.~]/.test(word) || isFolder(word)

/** Unknown options may be Chromium's. But an option that only `serve` has, or a likely typo of a window option, is an error. */
function rejectMistypedOptions(args: readonly string[]): void {
  for (const argument of args) {
    const name = argument.split('=')[0] as string
    if (!name.startsWith('--') || windowFlags.has(name)) continue
    if (serverOnlyFlags.includes(name.slice(2)))
      throw new UsageFailure(`the window has no option ${name}: write brokerbench serve ${name}`)
    const suggestion = closest(name, [...windowFlags.keys()])
    if (suggestion !== undefined) throw new UsageFailure(`there is no option ${name}: did you mean ${suggestion}?`)
  }
}

/**
 * Parses the command line of the desktop app. Unlike in `serve`, an unknown switch is not an error, because the same line may contain
 * switches for Chromium and Electron. Throws UsageFailure.
 */
export function parseLaunchRequest(args: readonly string[], { hasAppPath, isFolder }: LaunchContext): LaunchRequest {
  if (isStartedByLink(args)) return parseLinkRequest(args.slice(args.indexOf('--') + 1))
  const { words: allWords, options } = splitArguments(args)
  const words = addImpliedOpen(hasAppPath ? allWords.slice(1) : allWords, isFolder)
  const [firstWord] = words
  // Everything after the name belongs to the command, including --help.
  if (firstWord !== undefined && Object.hasOwn(clusterCommands, firstWord.text))
    return { kind: 'command', name: 'kafka-commands', args: [firstWord.text, ...argumentsAfter(args, firstWord.at)] }
  if (firstWord?.text === 'help') return parseHelpRequest(words.slice(1).map(word => word.text))

  const entryName = entryCommands.find(command => command === firstWord?.text)
  const brokerbenchArgs = entryName === 'scenario' ? dropApplicationArgs(args, firstWord?.at) : args
  const applicationArgs = args.slice(brokerbenchArgs.length)
  if (brokerbenchArgs.some(argument => ['--help', '-h'].includes(argument)))
    return { kind: 'help', of: firstWord?.text === 'open' ? 'open' : entryName }
  if (brokerbenchArgs.some(argument => ['--version', '-v'].includes(argument))) return { kind: 'version' }
  if (firstWord !== undefined && entryName !== undefined)
    return { kind: 'command', name: entryName, args: [...argumentsAfter(brokerbenchArgs, firstWord.at), ...applicationArgs] }

  // Options are checked before words. Otherwise, `--brokres 1` would be reported as the unknown command `1`.
  rejectMistypedOptions(args)
  return parseWindowRequest(words, options)
}

/** The index of a word that does not appear in the arguments. */
const notInArguments = -1

/** `brokerbench DIR` and `brokerbench HOST:PORT` mean `brokerbench open …`, as do links and folders that a file manager passes. */
function addImpliedOpen(words: readonly Word[], isFolder: LaunchContext['isFolder']): readonly Word[] {
  const [firstWord] = words
  const startsWithTarget = firstWord !== undefined && !isCommand(firstWord.text) && isTarget(firstWord.text, isFolder)
  return startsWithTarget ? [{ text: 'open', at: notInArguments }, ...words] : words
}

/**
 * In `scenario FILE -- java -jar app.jar`, the arguments from `--` on start the application under test. The search for `--` begins at the
 * command, because the Windows launcher puts another `--` before all arguments.
 */
function dropApplicationArgs(args: readonly string[], commandIndex: number | undefined): readonly string[] {
  const end = args.indexOf('--', commandIndex)
  return end === -1 ? args : args.slice(0, end)
}

/** The words are either none, or `open` and its target. */
function parseWindowRequest([command, target, ...extraWords]: readonly Word[], options: readonly Option[]): WindowRequest {
  if (command !== undefined && command.text !== 'open') {
    // The message repeats the word only if it looks like the name of a command.
    const isQuotable = /^[\w-]{1,40}$/.test(command.text)
    throw new UsageFailure(`there is no ${isQuotable ? `command ${command.text}` : 'such command'}; --help lists the commands`)
  }
  if (command !== undefined && target === undefined) throw new UsageFailure('open needs a DIR or HOST:PORT')
  if (extraWords[0] !== undefined)
    throw new UsageFailure(`open takes one DIR or HOST:PORT; what is ${JSON.stringify(extraWords[0].text)}?`)
  return {
    kind: 'window',
    args: options.filter(({ name: option }) => isAboutCluster(option)).flatMap(({ written }) => written),
    open: target?.text ?? findOptionValue(options, '--open'),
    connection: findOptionValue(options, '--connection'),
  }
}

function parseHelpRequest(words: readonly string[]): LaunchRequest {
  const [name] = words
  if (name === undefined || name === 'manual') return { kind: 'manual', words }
  if (!isCommand(name)) throw new UsageFailure('there is no such command; --help lists the commands')
  return { kind: 'help', of: name }
}

/** Windows starts the app with `--open-url -- "LINK"`. */
export const isStartedByLink = (args: readonly string[]): boolean => args[0] === '--open-url'

/** Any web page can supply a link, and quotes in it can add arguments. So nothing but a single link is accepted. */
function parseLinkRequest([link = '', ...extraArgs]: readonly string[]): WindowRequest {
  if (!isClusterLink(link) || extraArgs.length > 0) throw new UsageFailure('a link must look like kafka://HOST:PORT/TOPIC')
  return { kind: 'window', args: [], open: link, connection: undefined }
}

export const isClusterLink = (text: string): boolean => /^kafka:\/\//i.test(text)

/**
 * The Windows launcher puts `--` before all arguments, and Chromium ignores everything after it. Returns the switches that Chromium has
 * missed for that reason: `-- --lang=de --brokers 1` gives `[['lang', 'de']]`, because `--brokers` is an option of the window.
 */
export function findHiddenSwitches(args: readonly string[]): (readonly [name: string, value: string])[] {
  if (isStartedByLink(args) || !args.includes('--')) return []
  return args.slice(args.indexOf('--')).flatMap(argument => {
    const { name, value = '' } = /^--(?<name>[^=]+)(?:=(?<value>.*))?$/.exec(argument)?.groups ?? {}
    return name === undefined || windowFlags.has(`--${name}`) ? [] : [[name, value] as const]
  })
}

/** Returns the arguments after the index `at`, except for `--no-sandbox`, which is always meant for Chromium. */
const argumentsAfter = (args: readonly string[], at: number): readonly string[] =>
  args.slice(at + 1).filter(argument => argument !== '--no-sandbox')

interface Option {
  readonly name: string
  readonly value: string | undefined
  /** The one or two arguments that make up this option. */
  readonly written: readonly string[]
}

/** An argument that is neither an option nor its value. */
interface Word {
  readonly text: string
  /** Its index in the arguments. */
  readonly at: number
}

/** Returns the words, and the options of the window. Other options are skipped. */
function splitArguments(args: readonly string[]): { readonly words: readonly Word[]; readonly options: readonly Option[] } {
  const words: Word[] = []
  const options: Option[] = []
  for (let at = 0; at < args.length; at += 1) {
    const text = args[at] as string
    const [name = '', ...inlineValue] = text.split('=')
    const takesValue = windowFlags.get(name)?.value !== undefined
    if (!text.startsWith('-')) words.push({ text, at })
    else if (!windowFlags.has(name)) continue
    else if (inlineValue.length > 0 || !takesValue) options.push({ name, value: inlineValue.join('='), written: [text] })
    else {
      // The value is the next argument, as in `--brokers 1`.
      options.push({ name, value: args[at + 1], written: args.slice(at, at + 2) })
      at += 1
    }
  }
  return { words, options }
}

function findOptionValue(options: readonly Option[], name: string): string | undefined {
  const option = options.findLast(candidate => candidate.name === name)
  if (option !== undefined && !option.value) throw new UsageFailure(`${name} needs a value`)
  return option?.value
}
