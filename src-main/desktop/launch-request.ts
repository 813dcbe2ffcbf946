import { ownCommands, serverOnlyFlags, windowCommand } from '../setup/flags.mjs'
import { commands as clusterCommands } from '../cli/commands.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { closest } from '../../broker-core/kafka/base/closest-name.ts'

/** Commands that run without a window. Each has a built entry of the same name. */
const commands = ['serve', 'proxy', 'scenario', 'export', 'broker', 'format'] as const
type EntryName = (typeof commands)[number] | 'kafka-commands'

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
  | { readonly kind: 'help'; readonly of?: string | undefined }
  | { readonly kind: 'manual'; readonly words: readonly string[] }
  | { readonly kind: 'version' }
  | { readonly kind: 'command'; readonly name: EntryName; readonly args: readonly string[] }
  | WindowRequest

const windowFlags = new Map(Object.entries(windowCommand.flags).map(([name, flag]) => [`--${name}`, flag]))
/** True for options that configure the cluster. The others select what the window shows. */
const isAboutCluster = (option: string): boolean => option !== '--open' && Object.hasOwn(ownCommands.serve.flags, option.slice(2))

interface LaunchContext {
  /** In a checkout, the first word is the path of the app. */
  readonly hasAppPath: boolean
  readonly isFolder: (path: string) => boolean
}

const isCommand = (word: string): boolean =>
  [...commands, 'open', 'help'].some(command => command === word) || Object.hasOwn(clusterCommands, word)

/** Whether a word looks like a link, an address with a port, or a path. */
const isTarget = (word: string, isFolder: LaunchContext['isFolder']): boolean =>
  /^(kafka|file):|:\d+$|[/\\]|^[.~]/.test(word) || isFolder(word)

/** Unknown options may be Chromium's. But an option that only `serve` has, or a near miss of one of ours, is an error. */
function rejectMistypedOptions(args: readonly string[]): void {
  for (const argument of args) {
    const name = argument.split('=')[0] as string
    if (!name.startsWith('--') || windowFlags.has(name)) continue
    if (serverOnlyFlags.includes(name.slice(2)))
      throw new UsageFailure(`the window has no option ${name}: write brokerbench serve ${name}`)
    const meant = closest(name, [...windowFlags.keys()])
    if (meant !== undefined) throw new UsageFailure(`there is no option ${name}: did you mean ${meant}?`)
  }
}

/**
 * Parses the command line of the desktop app. Unlike in `serve`, an unknown switch is not an error, because the same line may contain
 * switches for Chromium and Electron. Throws UsageFailure.
 */
export function parseLaunchRequest(args: readonly string[], { hasAppPath, isFolder }: LaunchContext): LaunchRequest {
  if (isStartedByLink(args)) return parseLinkRequest(args.slice(args.indexOf('--') + 1))
  const { words, options } = splitArguments(args)
  if (hasAppPath) words.shift()
  // `brokerbench DIR` and `brokerbench HOST:PORT` mean `brokerbench open …`, as do links and folders that a file manager passes.
  if (words[0] !== undefined && !isCommand(words[0].text) && isTarget(words[0].text, isFolder))
    words.unshift({ text: 'open', at: -1 })
  const [first] = words
  // Everything after the name belongs to the command, including --help.
  if (first !== undefined && Object.hasOwn(clusterCommands, first.text))
    return { kind: 'command', name: 'kafka-commands', args: [first.text, ...argumentsAfter(args, first.at)] }
  const name = commands.find(command => command === first?.text)
  const own = name === 'scenario' ? withoutApplication(args, first?.at) : args
  if (first?.text === 'help') return parseHelpRequest(words.slice(1).map(word => word.text))
  if (own.some(argument => ['--help', '-h'].includes(argument)))
    return { kind: 'help', of: first?.text === 'open' ? 'open' : name }
  if (own.some(argument => ['--version', '-v'].includes(argument))) return { kind: 'version' }
  if (first !== undefined && name !== undefined)
    return { kind: 'command', name, args: [...argumentsAfter(own, first.at), ...args.slice(own.length)] }
  // Check this first, because the value of a mistyped option looks like a command.
  rejectMistypedOptions(args)
  return parseWindowRequest(words, options)
}

/** What follows `--` belongs to the application of a scenario. The search starts at the command, because a launcher puts `--` before it. */
function withoutApplication(args: readonly string[], commandIndex: number | undefined): readonly string[] {
  const end = args.indexOf('--', commandIndex)
  return end === -1 ? args : args.slice(0, end)
}

/** The words are either none, or `open` and its target. */
function parseWindowRequest([first, target, ...others]: readonly Word[], options: readonly Option[]): WindowRequest {
  if (first !== undefined && first.text !== 'open') {
    const isQuotable = /^[\w-]{1,40}$/.test(first.text)
    throw new UsageFailure(`there is no ${isQuotable ? `command ${first.text}` : 'such command'}; --help lists the commands`)
  }
  if (first !== undefined && target === undefined) throw new UsageFailure('open needs a DIR or HOST:PORT')
  if (others[0] !== undefined)
    throw new UsageFailure(`open takes one DIR or HOST:PORT; what is ${JSON.stringify(others[0].text)}?`)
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
function parseLinkRequest([link = '', ...others]: readonly string[]): WindowRequest {
  if (!isClusterLink(link) || others.length > 0) throw new UsageFailure('a link must look like kafka://HOST:PORT/TOPIC')
  return { kind: 'window', args: [], open: link, connection: undefined }
}

export const isClusterLink = (text: string): boolean => /^kafka:\/\//i.test(text)

/** On Windows, launchers put `--` before all arguments. Returns the switches, as names and values, that this has hidden from Chromium. */
export function findHiddenSwitches(args: readonly string[]): (readonly [name: string, value: string])[] {
  if (isStartedByLink(args) || !args.includes('--')) return []
  return args.slice(args.indexOf('--')).flatMap(argument => {
    const { name, value = '' } = /^--(?<name>[^=]+)(?:=(?<value>.*))?$/.exec(argument)?.groups ?? {}
    return name === undefined || windowFlags.has(`--${name}`) ? [] : [[name, value] as const]
  })
}

/** `--no-sandbox` is always meant for Chromium. */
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
function splitArguments(args: readonly string[]): { readonly words: Word[]; readonly options: readonly Option[] } {
  const words: Word[] = []
  const options: Option[] = []
  for (let at = 0; at < args.length; at += 1) {
    const text = args[at] as string
    const [name = '', ...inline] = text.split('=')
    if (!text.startsWith('-')) words.push({ text, at })
    else if (!windowFlags.has(name)) continue
    else if (inline.length > 0 || windowFlags.get(name)?.value === undefined)
      options.push({ name, value: inline.join('='), written: [text] })
    else {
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
