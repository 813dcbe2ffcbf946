// Decides from the desktop app's command line whether to open a window, run a command without one, or print help.
// Unknown options are skipped, because they may be meant for Chromium.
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
  /** `words` are the arguments after `help`. */
  | { readonly kind: 'manual'; readonly words: readonly string[] }
  | { readonly kind: 'version' }
  | { readonly kind: 'command'; readonly name: EntryName; readonly args: readonly string[] }
  | WindowRequest

/** The options that the app accepts when it opens a window, by their name with the dashes. */
const windowFlags = new Map(Object.entries(windowCommand.flags).map(([name, flag]) => [`--${name}`, flag]))

interface LaunchContext {
  /** True when run from source as `electron PATH …`, where the first positional argument is the path of the app. */
  readonly hasAppPath: boolean
  readonly isFolder: (path: string) => boolean
}

/** An argument that is neither an option nor its value. */
interface Positional {
  readonly text: string
  /** Its index in the arguments. */
  readonly index: number
}

interface WindowOption {
  readonly name: string
  readonly value: string | undefined
  /** The one or two arguments that make up this option. */
  readonly args: readonly string[]
}

/** Parses the command line of the desktop app. Throws UsageFailure. */
export function parseLaunchRequest(args: readonly string[], { hasAppPath, isFolder }: LaunchContext): LaunchRequest {
  if (isStartedByLink(args)) return parseLinkRequest(args.slice(args.indexOf('--') + 1))
  const { positionals: allPositionals, options } = splitArguments(args)
  const positionals = hasAppPath ? allPositionals.slice(1) : allPositionals
  const texts = positionals.map(it => it.text)
  const [first] = positionals
  if (first !== undefined) {
    // Everything after the name of a cluster command belongs to that command, including --help.
    if (Object.hasOwn(clusterCommands, first.text))
      return { kind: 'command', name: 'kafka-commands', args: [first.text, ...argumentsAfter(args, first)] }
    if (first.text === 'help') return parseHelpRequest(texts.slice(1))
    const entryName = entryCommands.find(command => command === first.text)
    if (entryName !== undefined) return parseEntryCommand(entryName, first, args)
  }

  const windowPositionals = addImpliedOpen(texts, isFolder)
  if (hasHelpFlag(args)) return { kind: 'help', of: windowPositionals[0] === 'open' ? 'open' : undefined }
  if (hasVersionFlag(args)) return { kind: 'version' }
  // Options are checked first. Otherwise, `--brokres 1` would be reported as the unknown command `1`.
  rejectMistypedOptions(args)
  return parseWindowRequest(windowPositionals, options)
}

/** Returns the positional arguments, and the options of the window. Other options are skipped. */
function splitArguments(args: readonly string[]): {
  readonly positionals: readonly Positional[]
  readonly options: readonly WindowOption[]
} {
  const positionals: Positional[] = []
  const options: WindowOption[] = []
  for (let index = 0; index < args.length; index += 1) {
    const text = args[index] as string
    if (!text.startsWith('-')) {
      positionals.push({ text, index })
      continue
    }
    const [name = '', ...inlineValueParts] = text.split('=')
    const flag = windowFlags.get(name)
    if (flag === undefined) continue
    // `flag.value` is the placeholder that the help shows, such as `N`.
    const takesValue = flag.value !== undefined
    // The value is either the next argument, as in `--brokers 1`, or inline, as in `--brokers=1`.
    const isValueNextArgument = takesValue && inlineValueParts.length === 0
    if (isValueNextArgument) {
      options.push({ name, value: args[index + 1], args: args.slice(index, index + 2) })
      index += 1
    } else options.push({ name, value: inlineValueParts.join('='), args: [text] })
  }
  return { positionals, options }
}

/** Returns the arguments after the command, except for `--no-sandbox`, which is always meant for Chromium. */
const argumentsAfter = (args: readonly string[], command: Positional): readonly string[] =>
  args.slice(command.index + 1).filter(argument => argument !== '--no-sandbox')

const hasHelpFlag = (args: readonly string[]): boolean => args.includes('--help') || args.includes('-h')
const hasVersionFlag = (args: readonly string[]): boolean => args.includes('--version') || args.includes('-v')

const isCommand = (text: string): boolean =>
  [...entryCommands, 'open', 'help'].some(command => command === text) || Object.hasOwn(clusterCommands, text)

function parseHelpRequest(words: readonly string[]): LaunchRequest {
  const [name] = words
  if (name === undefined || name === 'manual') return { kind: 'manual', words }
  if (!isCommand(name)) throw new UsageFailure('there is no such command; --help lists the commands')
  return { kind: 'help', of: name }
}

function parseEntryCommand(name: EntryName, command: Positional, args: readonly string[]): LaunchRequest {
  const ownArgs = name === 'scenario' ? dropApplicationArgs(args, command) : args
  const applicationArgs = args.slice(ownArgs.length)
  if (hasHelpFlag(ownArgs)) return { kind: 'help', of: name }
  if (hasVersionFlag(ownArgs)) return { kind: 'version' }
  return { kind: 'command', name, args: [...argumentsAfter(ownArgs, command), ...applicationArgs] }
}

/**
 * In `scenario FILE -- java -jar app.jar`, the arguments from `--` on start the application under test. The search for `--` begins at the
 * command, because the Windows launcher puts another `--` before all arguments.
 */
function dropApplicationArgs(args: readonly string[], command: Positional): readonly string[] {
  const end = args.indexOf('--', command.index)
  return end === -1 ? args : args.slice(0, end)
}

/** Matches a `kafka:` or `file:` link, an address that ends with a port, or a path. */
const linkAddressOrPath = /^(kafka|file):|:\d+$|[/\\]|^[.~]/

/** `brokerbench DIR` and `brokerbench HOST:PORT` mean `brokerbench open …`, as do links and folders that a file manager passes. */
function addImpliedOpen(positionals: readonly string[], isFolder: LaunchContext['isFolder']): readonly string[] {
  const [first] = positionals
  if (first === undefined || isCommand(first)) return positionals
  return linkAddressOrPath.test(first) || isFolder(first) ? ['open', ...positionals] : positionals
}

/** Unknown options may be Chromium's. But an option that only `serve` has, or a likely typo of a window option, is an error. */
function rejectMistypedOptions(args: readonly string[]): void {
  for (const argument of args) {
    const name = argument.split('=')[0] as string
    if (!name.startsWith('--') || windowFlags.has(name)) continue
    if (serverOnlyFlags.includes(name.slice('--'.length)))
      throw new UsageFailure(`the window has no option ${name}: write brokerbench serve ${name}`)
    const suggestion = closest(name, [...windowFlags.keys()])
    if (suggestion !== undefined) throw new UsageFailure(`there is no option ${name}: did you mean ${suggestion}?`)
  }
}

/** The window takes either no positional arguments, or `open` and its target. */
function parseWindowRequest([command, target, extra]: readonly string[], options: readonly WindowOption[]): WindowRequest {
  if (command !== undefined && command !== 'open') {
    const looksLikeCommand = /^[\w-]{1,40}$/.test(command)
    throw new UsageFailure(`there is no ${looksLikeCommand ? `command ${command}` : 'such command'}; --help lists the commands`)
  }
  if (command !== undefined && target === undefined) throw new UsageFailure('open needs a DIR or HOST:PORT')
  if (extra !== undefined) throw new UsageFailure(`open takes one DIR or HOST:PORT; what is ${JSON.stringify(extra)}?`)
  return {
    kind: 'window',
    args: options.filter(isClusterOption).flatMap(option => option.args),
    open: target ?? findOptionValue(options, '--open'),
    connection: findOptionValue(options, '--connection'),
  }
}

/** True for options that configure the cluster: all that `serve` has too, except `--open`, which selects what the window shows. */
const isClusterOption = ({ name }: WindowOption): boolean =>
  name !== '--open' && Object.hasOwn(ownCommands.serve.flags, name.slice('--'.length))

function findOptionValue(options: readonly WindowOption[], name: string): string | undefined {
  const option = options.findLast(candidate => candidate.name === name)
  if (option !== undefined && !option.value) throw new UsageFailure(`${name} needs a value`)
  return option?.value
}

/** When the user clicks a `kafka://` link, Windows starts the app with `--open-url -- "LINK"`. */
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
