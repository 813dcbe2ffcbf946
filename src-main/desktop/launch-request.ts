// Decides from the desktop app's command line whether to open a window, run a command without one, or print help.
// Unknown options are skipped, because they may be meant for Chromium.
//
//   brokerbench --brokers 1 kafka:9092  →  { kind: 'window', args: ['--brokers', '1'], open: 'kafka:9092' }
//   brokerbench serve --brokers 1       →  { kind: 'command', name: 'serve', args: ['--brokers', '1'] }
import { commandLoaders, suggestCommand } from '../cli/commands.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import {
  findWindowOptionValue,
  isClusterOption,
  isServerOnlyOption,
  isWindowOption,
  type Positional,
  rejectMistypedOptions,
  splitLaunchArguments,
  type WindowOption,
} from './window-options.ts'

/** Commands that run without a window. Each has an entry script of the same name in the build, such as `serve.js`. */
const entryCommands = ['serve', 'up', 'down', 'proxy', 'scenario', 'export', 'broker', 'format'] as const
/** The script `kafka-commands` runs all of `commandLoaders`, such as `topics`. */
type EntryName = (typeof entryCommands)[number] | 'open' | 'kafka-commands'

export interface WindowRequest {
  readonly kind: 'window'
  /** Options that `serve` also accepts. */
  readonly args: readonly string[]
  /** A link, `HOST:PORT` or a log directory to show, or a project to run. */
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

interface LaunchContext {
  /** True when run from source as `electron PATH …`, where the first positional argument is the path of the app. */
  readonly hasAppPath: boolean
  readonly isFolder: (path: string) => boolean
  readonly isBundle: (path: string) => boolean
}

/** Parses the command line of the desktop app. Throws UsageFailure. */
export function parseLaunchRequest(args: readonly string[], { hasAppPath, isFolder, isBundle }: LaunchContext): LaunchRequest {
  if (isStartedByLink(args)) return parseLinkRequest(args.slice(args.indexOf('--') + 1))
  const { positionals: allPositionals, options } = splitLaunchArguments(args)
  const positionals = hasAppPath ? allPositionals.slice(1) : allPositionals
  const texts = positionals.map(it => it.text)
  const [first] = positionals
  if (first !== undefined) {
    // Everything after the name of a cluster command belongs to that command, including --help.
    if (Object.hasOwn(commandLoaders, first.text))
      return { kind: 'command', name: 'kafka-commands', args: [first.text, ...argumentsAfter(args, first)] }
    if (first.text === 'help') return parseHelpRequest(texts.slice(1))
    const entryName = entryCommands.find(command => command === first.text)
    if (entryName !== undefined) return parseEntryCommand(entryName, first, args)
    // The window belongs to one lasting data directory, so a bundle's cluster or a temporary workbench is served to a browser.
    if (first.text === 'open' && (texts.slice(1).some(isBundle) || args.some(isServerOnlyOption))) {
      const earlierOptions = splitLaunchArguments(args.slice(0, first.index)).options.flatMap(it => it.args)
      return parseEntryCommand('open', first, [...args, ...earlierOptions])
    }
  }

  const windowPositionals = addImpliedOpen(texts, isFolder)
  if (hasHelpFlag(args)) return { kind: 'help', of: windowPositionals[0] === 'open' ? 'open' : undefined }
  if (hasVersionFlag(args)) return { kind: 'version' }
  if (first !== undefined && windowPositionals[0] !== 'open') {
    // In `--brokres 1`, the mistake is the option, and not the command `1`. Later options are meant for the command.
    rejectMistypedOptions(args.slice(0, first.index))
    rejectCommand(first.text)
  }
  rejectMistypedOptions(args)
  return parseWindowRequest(windowPositionals, options)
}

function rejectCommand(name: string): never {
  const looksLikeCommand = /^[\w.-]{1,60}$/.test(name)
  const hint = suggestCommand(name) ?? '--help lists the commands'
  throw new UsageFailure(`there is no ${looksLikeCommand ? `command ${name}` : 'such command'}; ${hint}`)
}

/** When the user clicks a `kafka://` link, Windows starts the app with `--open-url -- "LINK"`. */
export const isStartedByLink = (args: readonly string[]): boolean => args[0] === '--open-url'

export const isClusterLink = (text: string): boolean => /^kafka:\/\//i.test(text)

/** Any web page can supply a link, and quotes in it can add arguments. So nothing but a single link is accepted. */
function parseLinkRequest([link = '', ...extraArgs]: readonly string[]): WindowRequest {
  if (!isClusterLink(link) || extraArgs.length > 0) throw new UsageFailure('a link must look like kafka://HOST:PORT/TOPIC')
  return { kind: 'window', args: [], open: link, connection: undefined }
}

/** Returns the arguments after the command, except for `--no-sandbox`, which is always meant for Chromium. */
const argumentsAfter = (args: readonly string[], command: Positional): readonly string[] =>
  args.slice(command.index + 1).filter(argument => argument !== '--no-sandbox')

const hasHelpFlag = (args: readonly string[]): boolean => args.includes('--help') || args.includes('-h')
const hasVersionFlag = (args: readonly string[]): boolean => args.includes('--version') || args.includes('-v')

const isCommand = (text: string): boolean =>
  [...entryCommands, 'open', 'help'].some(command => command === text) || Object.hasOwn(commandLoaders, text)

/** `help` and `help manual …` show the manual. `help COMMAND` shows the help of that command. */
function parseHelpRequest(words: readonly string[]): LaunchRequest {
  const [name] = words
  if (name === undefined || name === 'manual') return { kind: 'manual', words }
  if (!isCommand(name)) throw new UsageFailure('there is no such command; --help lists the commands')
  return { kind: 'help', of: name }
}

/** `--help` and `--version` count only among the command's own arguments, and not among those of an application that it starts. */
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

/** Matches a `kafka:` or `file:` link, an address that ends with a port, a path, or the name of a project's file. */
const linkAddressOrPath = /^(kafka|file):|:\d+$|[/\\]|^[.~]|\.ya?ml$/

/** `brokerbench DIR` and `brokerbench HOST:PORT` mean `brokerbench open …`, as do links and folders that a file manager passes. */
function addImpliedOpen(positionals: readonly string[], isFolder: LaunchContext['isFolder']): readonly string[] {
  const [first] = positionals
  if (first === undefined || isCommand(first)) return positionals
  return linkAddressOrPath.test(first) || isFolder(first) ? ['open', ...positionals] : positionals
}

/** The window takes either no positional arguments, or `open` and its target. */
function parseWindowRequest([command, target, extra]: readonly string[], options: readonly WindowOption[]): WindowRequest {
  if (command !== undefined && target === undefined) throw new UsageFailure('open needs a DIR or HOST:PORT')
  if (extra !== undefined) throw new UsageFailure(`open takes one DIR or HOST:PORT; what is ${JSON.stringify(extra)}?`)
  return {
    kind: 'window',
    args: options.filter(isClusterOption).flatMap(option => option.args),
    open: target ?? findWindowOptionValue(options, '--open'),
    connection: findWindowOptionValue(options, '--connection'),
  }
}

/**
 * Returns the switches that Chromium has missed because it ignores everything after `--`, which the Windows launcher puts before all
 * arguments. Options of the window, such as `--brokers`, are left out. So `-- --lang=de --brokers 1` gives `[['lang', 'de']]`.
 */
export function findHiddenSwitches(args: readonly string[]): (readonly [name: string, value: string])[] {
  if (isStartedByLink(args) || !args.includes('--')) return []
  return args.slice(args.indexOf('--')).flatMap(argument => {
    const { name, value = '' } = /^--(?<name>[^=]+)(?:=(?<value>.*))?$/.exec(argument)?.groups ?? {}
    return name === undefined || isWindowOption(`--${name}`) ? [] : [[name, value] as const]
  })
}
