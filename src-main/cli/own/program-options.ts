// Parses the options of the commands that run as separate programs: `serve`, `proxy`, `export`, `broker`, `format` and `scenario`. Their
// flags are declared in `flags.mjs`. Each parser throws UsageFailure.
import { parseBootstrap } from '../../../broker-core/client/client-options.ts'
import { parseAddressMapping } from '../../../broker-core/kafka/env/address-mapping.ts'
import { faultMaxMs, parseFaultTimeMs } from '../../../broker-core/traffic/faults/fault.ts'
import type { ServeOptions } from '../../startup/serve-options.ts'
import { isHostName, isSingleAddress } from '../../local-cluster/security/host-name.ts'
import { parseListenerOptions } from '../../local-cluster/security/listener-options.ts'
import type { DeclaredTopic } from '../../settings/project/cluster-description.ts'
import { ownCommands, type CommandDescription } from '../../setup/flags.mjs'
import { UsageFailure } from '../shell/failure.ts'
import { parseApplicationOptions } from './application-options.ts'
import { type FlagsOf, invalidFlagValue, parseProgramFlags } from './parsed-flags.ts'

const portMax = 65_535
const brokersMax = 9

/** The flags that configure the secured listener. */
const listenerFlags = ['secure-protocol', 'secure-mechanism'] as const
const localClusterFlags = ['file', 'topic', 'topic-config', 'from', ...listenerFlags] as const

export function parseServeOptions(args: readonly string[], command: CommandDescription = ownCommands.serve): ServeOptions {
  // `open` and `up` declare only some of the flags of `serve`. They reject the others, which therefore read as not given.
  const flags: FlagsOf<'serve'> = parseProgramFlags(args, command)
  if (flags.has('ephemeral') && flags.has('data'))
    throw new UsageFailure('--ephemeral and --data cannot be combined: an ephemeral cluster deletes its files')
  const localFlag = localClusterFlags.find(flags.has)
  if (localFlag !== undefined && flags.has('open'))
    throw new UsageFailure(`--${localFlag} cannot be combined with --open, which starts no cluster`)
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
    containers: parseContainers(flags),
    open: flags.lastValue('open'),
    topics: parseTopics(flags.allValues('topic'), flags.allValues('topic-config')),
    file: flags.lastValue('file'),
    from: flags.lastValue('from'),
  }
}

export function parseUpOptions(args: readonly string[]) {
  const flags = parseProgramFlags(args, ownCommands.up)
  return {
    ...parseServeOptions(args, ownCommands.up),
    detaches: flags.has('detach'),
    trustsData: flags.has('trust-data'),
    isFresh: flags.has('fresh'),
    isStrict: flags.has('strict'),
  }
}

function parseOverrides(pairs: readonly string[]): Readonly<Record<string, string>> {
  const entries = pairs.map(pair => {
    const equalsIndex = pair.indexOf('=')
    if (equalsIndex <= 0) throw invalidFlagValue('override', 'look like name=value', pair)
    return [pair.slice(0, equalsIndex).trim(), pair.slice(equalsIndex + 1).trim()]
  })
  return Object.fromEntries(entries)
}

function parseContainers(flags: FlagsOf<'serve'>): ServeOptions['containers'] {
  const address = flags.lastValue('containers-address')
  if (address === undefined) return flags.has('containers') || undefined
  if (!isSingleAddress(address)) throw invalidFlagValue('containers-address', 'be one IPv4 address of this computer', address)
  return address
}

/** Returns undefined if no flag requests a secured listener. */
function parseSecurity(flags: FlagsOf<'serve'>): ServeOptions['security'] {
  const names = flags.allValues('secure-name')
  const invalidName = names.find(name => !isHostName(name))
  if (invalidName !== undefined) throw invalidFlagValue('secure-name', 'be a host name or an address', invalidName)
  const choosesListener = listenerFlags.some(flags.has)
  const isSecured = choosesListener || flags.has('secure') || names.length > 0
  if (!isSecured) return undefined
  if (!choosesListener) return { names }
  const listenerTexts = { protocol: flags.lastValue('secure-protocol'), mechanism: flags.lastValue('secure-mechanism') }
  const listener = parseListenerOptions(listenerTexts, (name, requirement, value) =>
    invalidFlagValue(`secure-${name}`, requirement, value),
  )
  return { names, listener }
}

/** Matches `NAME[:PARTITIONS[:REPLICAS]]`. */
const topicSpec = /^(?<name>[^:]+)(?::(?<partitions>[1-9]\d{0,5})?(?::(?<replicas>[1-9]\d?)?)?)?$/
/** Matches `NAME:KEY=VALUE`. */
const topicConfigSpec = /^(?<name>[^:]+):(?<key>[^=]+)=(?<value>.*)$/s

function parseTopics(specs: readonly string[], configs: readonly string[]): DeclaredTopic[] {
  const topics = specs.map(spec => {
    const { name, partitions, replicas } = topicSpec.exec(spec)?.groups ?? {}
    if (name === undefined) throw invalidFlagValue('topic', 'look like orders, orders:3 or orders:3:1', spec)
    const toCount = (text: string | undefined) => (text === undefined ? undefined : Number(text))
    return { name, partitions: toCount(partitions), replicationFactor: toCount(replicas), configs: {} as Record<string, string> }
  })
  for (const config of configs) {
    const { name, key, value = '' } = topicConfigSpec.exec(config)?.groups ?? {}
    if (key === undefined) throw invalidFlagValue('topic-config', 'look like orders:cleanup.policy=compact', config)
    const topic = topics.find(it => it.name === name)
    if (topic === undefined) throw invalidFlagValue('topic-config', 'name a topic from --topic', config)
    topic.configs[key] = value
  }
  return topics
}

export type ProxyCommandOptions = ReturnType<typeof parseProxyOptions>

export function parseProxyOptions(args: readonly string[]) {
  const flags = parseProgramFlags(args, ownCommands.proxy)
  const to = flags.lastValue('to')
  const connection = flags.lastValue('connection')
  const configFile = flags.lastValue('command-config')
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

/** Calls `parse`, and reports its error as a mistake in the flag with this name. */
function parseValue<T>(name: string, text: string, parse: (text: string) => T): T {
  try {
    return parse(text)
  } catch (error) {
    throw new UsageFailure(`--${name}: ${(error as Error).message}`)
  }
}

export function parseExportOptions(args: readonly string[]) {
  const flags = parseProgramFlags(args, ownCommands.export, { positionalsMax: 1 })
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

export const parseBrokerOptions = (args: readonly string[]) =>
  parseNodeOptions('broker', parseProgramFlags(args, ownCommands.broker))

/** The options that `broker` and `format` share. */
function parseNodeOptions(command: string, flags: FlagsOf<'broker'>) {
  const configFile = flags.lastValue('config')
  if (configFile === undefined) throw new UsageFailure(`${command} needs --config FILE`)
  return { configFile, overrides: parseOverrides(flags.allValues('override')) }
}

export function parseFormatOptions(args: readonly string[]) {
  const flags = parseProgramFlags(args, ownCommands.format)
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

function parseFeatureLevel(pair: string): [name: string, level: number] {
  const { name, level } = /^(?<name>[a-z.]+)=(?<level>\d{1,5})$/.exec(pair.trim())?.groups ?? {}
  if (name === undefined) throw invalidFlagValue('feature', 'look like name=level', pair)
  return [name, Number(level)]
}

export type ScenarioOptions = ReturnType<typeof parseScenarioOptions>

export function parseScenarioOptions(args: readonly string[]) {
  const exampleHint = 'as in: brokerbench scenario lost-response -- node app.js'
  const { scenarioArgs, command } = splitOffApplicationCommand(args)
  const flags = parseProgramFlags(scenarioArgs, ownCommands.scenario, { positionalsMax: Number.POSITIVE_INFINITY })
  const [file = '', extraArgument] = flags.positionals
  if (extraArgument !== undefined) throw new UsageFailure(`write -- between the scenario and the application, ${exampleHint}`)
  // The scenario is run unless a flag selects another action.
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
