// Parses the options of the commands that run as separate programs: `serve`, `proxy`, `export`, `broker`, `format` and `scenario`. Their
// flags are declared in `flags.mjs`. Each parser throws UsageFailure.
import { parseBootstrap } from '../../../broker-core/client/client-options.ts'
import { parseAddressMapping } from '../../../broker-core/kafka/env/address-mapping.ts'
import { faultMaxMs, parseFaultTimeMs } from '../../../broker-core/traffic/faults/fault.ts'
import type { RequestedTopic, ServeOptions } from '../../app/serve-options.ts'
import { linkSyntax, parseLink } from '../../chaos/scenarios/link-field.ts'
import { guarantees } from '../../chaos/scenarios/scenario.ts'
import { isHostName } from '../../local-cluster/security/host-name.ts'
import { parseListenerOptions } from '../../local-cluster/security/listener-options.ts'
import { ownCommands, type OwnCommand } from '../../setup/flags.mjs'
import { UsageFailure } from '../shell/failure.ts'
import { withAlias, flag, parseArguments, texts as repeatableOption } from '../shell/options.ts'
import { parseWholeNumber } from '../../shared/text/typed-number.ts'

const portMax = 65_535
const brokersMax = 9

interface ParsedFlags {
  readonly positionals: readonly string[]
  readonly has: (name: string) => boolean
  /** Returns every value of a flag, in order. */
  readonly allValues: (name: string) => readonly string[]
  /** Returns the last value of a flag, and throws if it is empty. */
  readonly lastValue: (name: string) => string | undefined
  readonly integer: (name: string, min: number, max: number) => number | undefined
}

/** The flags that configure the secured listener of a test cluster. */
const listenerFlags = ['secure-protocol', 'secure-mechanism']

export function parseServeOptions(args: readonly string[], command: OwnCommand = ownCommands.serve): ServeOptions {
  const flags = parseFlags(args, command)
  if (flags.has('ephemeral') && flags.has('data'))
    throw new UsageFailure('--ephemeral and --data cannot be combined: an ephemeral cluster deletes its files')
  const testClusterFlag = ['topic', 'topic-config', 'from', ...listenerFlags].find(flags.has)
  const startsTestCluster = flags.has('ephemeral') && !flags.has('open')
  if (testClusterFlag !== undefined && !startsTestCluster)
    throw new UsageFailure(`--${testClusterFlag} needs a test cluster: add --ephemeral, without --open`)
  return {
    isEphemeral: flags.has('ephemeral'),
    readyJson: flags.has('ready-json'),
    brokers: flags.integer('brokers', 1, brokersMax),
    port: flags.integer('port', 0, portMax),
    dataDirectory: flags.lastValue('data'),
    uiPort: flags.integer('ui-port', 0, portMax),
    ui: !flags.has('no-ui'),
    registryPort: flags.integer('registry-port', 0, portMax),
    hasRegistry: flags.has('registry'),
    overrides: parseOverrides(flags.allValues('override')),
    security: parseSecurity(flags),
    open: flags.lastValue('open'),
    topics: parseTopics(flags.allValues('topic'), flags.allValues('topic-config')),
    from: flags.lastValue('from'),
  }
}

function parseSecurity(flags: ParsedFlags): ServeOptions['security'] {
  const names = flags.allValues('secure-name')
  const invalidName = names.find(name => !isHostName(name))
  if (invalidName !== undefined) throw invalidValue('secure-name', 'be a host name or an address', invalidName)
  const choosesListener = listenerFlags.some(flags.has)
  const isSecured = choosesListener || flags.has('secure') || names.length > 0
  if (!isSecured) return undefined
  if (!choosesListener) return { names }
  const listenerTexts = { protocol: flags.lastValue('secure-protocol'), mechanism: flags.lastValue('secure-mechanism') }
  const listener = parseListenerOptions(listenerTexts, (name, requirement, value) =>
    invalidValue(`secure-${name}`, requirement, value),
  )
  return { names, listener }
}

/** Matches `NAME[:PARTITIONS[:REPLICAS]]`. */
const topicSpec = /^(?<name>[^:]+)(?::(?<partitions>[1-9]\d{0,5})?(?::(?<replicas>[1-9]\d?)?)?)?$/
/** Matches `NAME:KEY=VALUE`. */
const topicConfigSpec = /^(?<name>[^:]+):(?<key>[^=]+)=(?<value>.*)$/s

function parseTopics(specs: readonly string[], configs: readonly string[]): RequestedTopic[] {
  const topics = specs.map(spec => {
    const { name, partitions, replicas } = topicSpec.exec(spec)?.groups ?? {}
    if (name === undefined) throw invalidValue('topic', 'look like orders, orders:3 or orders:3:1', spec)
    const toCount = (text: string | undefined) => (text === undefined ? undefined : Number(text))
    return { name, partitions: toCount(partitions), replicationFactor: toCount(replicas), configs: {} as Record<string, string> }
  })
  for (const config of configs) {
    const { name, key, value = '' } = topicConfigSpec.exec(config)?.groups ?? {}
    if (key === undefined) throw invalidValue('topic-config', 'look like orders:cleanup.policy=compact', config)
    const topic = topics.find(it => it.name === name)
    if (topic === undefined) throw invalidValue('topic-config', 'name a topic from --topic', config)
    topic.configs[key] = value
  }
  return topics
}

export type ProxyCommandOptions = ReturnType<typeof parseProxyOptions>

export function parseProxyOptions(args: readonly string[]) {
  const flags = parseFlags(args, ownCommands.proxy)
  const [to, connection, configFile] = ['to', 'connection', 'command-config'].map(flags.lastValue)
  if ((to ?? connection ?? configFile) === undefined)
    throw new UsageFailure('proxy needs --to HOST:PORT, or -c with a saved connection')
  // Otherwise the credentials of one cluster would be sent to another.
  if (to !== undefined && connection !== undefined) throw new UsageFailure('-c names the cluster already: leave --to out')
  // This only validates the address, which is passed on as text.
  if (to !== undefined) parseValue('to', to, parseBootstrap)
  const mappings = flags.allValues('map').map(text => parseValue('map', text, parseAddressMapping))
  const port = flags.integer('port', 0, portMax) ?? 0
  return { to, connection, configFile, port, mappings, isReadOnly: flags.has('read-only') }
}

export function parseExportOptions(args: readonly string[]) {
  const flags = parseFlags(args, ownCommands.export, { positionalsMax: 1 })
  const [folder] = flags.positionals
  if (flags.lastValue('for') !== 'kafka' || !folder)
    throw new UsageFailure('write export --for kafka DIR, where DIR is a new or empty folder')
  return {
    folder,
    dataDirectory: flags.lastValue('data'),
    port: flags.integer('port', 1, portMax),
    overrides: parseOverrides(flags.allValues('override')),
  }
}

export type BrokerOptions = ReturnType<typeof parseNodeOptions>

export const parseBrokerOptions = (args: readonly string[]) => parseNodeOptions('broker', parseFlags(args, ownCommands.broker))

function parseNodeOptions(command: string, flags: ParsedFlags) {
  const configFile = flags.lastValue('config')
  if (configFile === undefined) throw new UsageFailure(`${command} needs --config FILE`)
  return { configFile, overrides: parseOverrides(flags.allValues('override')) }
}

export function parseFormatOptions(args: readonly string[]) {
  const flags = parseFlags(args, ownCommands.format)
  const nodeSettings = parseNodeOptions('format', flags)
  if (flags.has('standalone') && flags.has('initial-controllers'))
    throw new UsageFailure('--standalone and --initial-controllers cannot be combined')
  const release = flags.lastValue('release-version')
  const levels = new Map(flags.allValues('feature').map(parseFeatureLevel))
  return {
    ...nodeSettings,
    clusterId: flags.lastValue('cluster-id'),
    isStandalone: flags.has('standalone'),
    initialControllers: flags.lastValue('initial-controllers'),
    scramUsers: flags.allValues('add-scram'),
    // Undefined selects the newest level of every feature.
    features: release === undefined && levels.size === 0 ? undefined : { release, levels },
  }
}

export type ScenarioOptions = ReturnType<typeof parseScenarioOptions>

export function parseScenarioOptions(args: readonly string[]) {
  const exampleHint = 'as in: brokerbench scenario lost-response -- node app.js'
  const { scenarioArgs, command } = splitOffApplicationCommand(args)
  const flags = parseFlags(scenarioArgs, ownCommands.scenario, { positionalsMax: Number.POSITIVE_INFINITY })
  const [file = '', extraArgument] = flags.positionals
  if (extraArgument !== undefined) throw new UsageFailure(`write -- between the scenario and the application, ${exampleHint}`)
  const action = (['list', 'print', 'check'] as const).find(flags.has) ?? ('run' as const)
  if (action !== 'list' && file === '') throw new UsageFailure(`scenario needs a file or a name from --list, ${exampleHint}`)
  if (action === 'run' && !command[0]) throw new UsageFailure(`scenario needs the command of your application, ${exampleHint}`)
  const startTimeoutMs = parseFaultTimeMs(flags.lastValue('wait') ?? '1m')
  if (Number.isNaN(startTimeoutMs) || startTimeoutMs > faultMaxMs)
    throw new UsageFailure('--wait must be a time such as 90s or 5m, and at most 1h')
  const outputs = { reportFile: flags.lastValue('report'), junitFile: flags.lastValue('junit'), isJson: flags.has('json') }
  return { action, file, command, restarts: flags.has('restart'), startTimeoutMs, ...outputs, ...parseApplicationOptions(flags) }
}

/** Everything after `--` is the command that starts the user's application. */
function splitOffApplicationCommand(args: readonly string[]): Record<'scenarioArgs' | 'command', readonly string[]> {
  const separatorIndex = args.indexOf('--')
  if (separatorIndex === -1) return { scenarioArgs: args, command: [] }
  return { scenarioArgs: args.slice(0, separatorIndex), command: args.slice(separatorIndex + 1) }
}

/** A valid topic name that does not start with an underscore. */
const applicationTopicName = /^(?!_|\.{1,2}$)[\w.-]{1,249}$/

/** The options that adapt a scenario to the user's application. */
function parseApplicationOptions({ lastValue }: ParsedFlags) {
  const guaranteeText = lastValue('guarantee')
  const guarantee = guarantees.find(it => it === guaranteeText)
  if (guarantee === undefined && guaranteeText !== undefined)
    throw invalidValue('guarantee', `be ${guarantees.join(' or ')}`, guaranteeText)
  // `--link` names the field by which an output record is matched with its input record, such as `value.id=value.orderId`.
  const linkText = lastValue('link')
  const link = linkText === undefined ? undefined : parseLink(linkText)
  if (link === undefined && linkText !== undefined) throw invalidValue('link', `be ${linkSyntax}`, linkText)
  const names = { input: lastValue('input'), output: lastValue('output'), group: lastValue('group') }
  for (const option of ['input', 'output'] as const) {
    const topic = names[option]
    if (topic !== undefined && !applicationTopicName.test(topic))
      throw invalidValue(option, 'be a topic name that does not start with an underscore', topic)
  }
  // Without these options, the built-in scenarios use `orders` as their input and `payments` as their output.
  if ((names.input ?? 'orders') === (names.output ?? 'payments'))
    throw new UsageFailure('--input and --output must be different topics')
  const inputData = { recordsFile: lastValue('records'), subject: lastValue('schema'), registryUrl: lastValue('registry') }
  if (inputData.registryUrl !== undefined && inputData.subject === undefined)
    throw new UsageFailure('--registry needs --schema SUBJECT')
  return { guarantee, link, names, input: inputData, commands: { reset: lastValue('reset'), result: lastValue('result') } }
}

/** Parses the flags of a table in `flags.mjs`. Unlike in Kafka's tools, any flag may be repeated, and the last value wins. */
function parseFlags(args: readonly string[], command: OwnCommand, { positionalsMax = 0 } = {}): ParsedFlags {
  // `unused` has flags that are accepted but usually have no effect. A flag without a `value` placeholder is a switch.
  const options = Object.entries({ ...command.unused, ...command.flags }).map(([name, { value, help, letter }]) => {
    const option = value === undefined ? flag(help) : repeatableOption(value, help)
    return [name, letter === undefined ? option : withAlias<unknown>(letter, option)] as const
  })
  const { given, rest: positionals } = parseArguments(args, Object.fromEntries(options))
  if (positionals.length > positionalsMax) throw new UsageFailure(`unknown argument ${positionals[positionalsMax]}`)
  const allValues = (name: string): readonly string[] => (Array.isArray(given[name]) ? given[name] : [])
  const has = (name: string): boolean => given[name] === true || allValues(name).length > 0
  function lastValue(name: string): string | undefined {
    if (allValues(name).at(-1) === '') throw new UsageFailure(`--${name} needs a value`)
    return allValues(name).at(-1)
  }
  function integer(name: string, min: number, max: number): number | undefined {
    const text = lastValue(name)
    if (text === undefined) return undefined
    const { value, ambiguity } = parseWholeNumber(text)
    if (ambiguity !== undefined) throw new UsageFailure(`--${name}: ${ambiguity}`)
    if (value !== undefined && value >= min && value <= max) return value
    throw invalidValue(name, `be a whole number from ${min} to ${max}`, text)
  }
  return { positionals, allValues, has, lastValue, integer }
}

const invalidValue = (name: string, requirement: string, text: string) =>
  new UsageFailure(`--${name} must ${requirement}, not ${JSON.stringify(text)}`)

function parseValue<T>(name: string, text: string, parse: (text: string) => T): T {
  try {
    return parse(text)
  } catch (error) {
    throw new UsageFailure(`--${name}: ${(error as Error).message}`)
  }
}

function parseOverrides(pairs: readonly string[]): Readonly<Record<string, string>> {
  const entries = pairs.map(pair => {
    const equalsIndex = pair.indexOf('=')
    if (equalsIndex <= 0) throw invalidValue('override', 'look like name=value', pair)
    return [pair.slice(0, equalsIndex).trim(), pair.slice(equalsIndex + 1).trim()]
  })
  return Object.fromEntries(entries)
}

function parseFeatureLevel(pair: string): [name: string, level: number] {
  const { name, level } = /^(?<name>[a-z.]+)=(?<level>\d{1,5})$/.exec(pair.trim())?.groups ?? {}
  if (name === undefined) throw invalidValue('feature', 'look like name=level', pair)
  return [name, Number(level)]
}
