// The `connections` command. It works on the app's settings file, whose changes a running app adopts.
import { existsSync } from 'node:fs'
import { replaceLogins } from '../../../connections/http/http-address.ts'
import type { ConnectionTestStep } from '../../../contract/views/app.ts'
import { type ConnectionProfile, peekSettings } from '../../../settings/settings-files.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { shellText, withoutControls } from '../../../shared/text/shell-text.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import {
  formatAllowWritesCommand,
  formatClientFileCommand,
  formatDataOption,
} from '../../../shared/wording/connection-commands.ts'
import {
  findSavedConnection,
  locateSettings,
  requireReadableSettings,
  type SavedConnection,
} from '../../connection/client-settings.ts'
import { readConnectionVariable } from '../../connection/connection-variable.ts'
import { formatTable, missingCell } from '../../shell/columns.ts'
import { type CommandContext, connectionVariable, defineCommand, sharedOptions } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, inGroup, text, withAlias } from '../../shell/options.ts'
import { findProfile, removeConnection, saveConnection } from './change-connections.ts'

const options = {
  ...inGroup('options of add and test', {
    'bootstrap-server': withAlias('b', text('HOST:PORT,…', "the brokers; default: the file's bootstrap.servers")),
    registry: text('URL', "the schema registry, without a password; default: the file's schema.registry.url"),
    'command-config': text(
      'FILE',
      "a Kafka client's properties, such as security.protocol, sasl.mechanism, sasl.jaas.config (or sasl.username and sasl.password), and basic.auth.user.info=USER:PASSWORD for the registry. add saves its path, and the login is read from it on each use",
    ),
  }),
  ...inGroup('options of add', {
    'allow-writes': flag('let the app and commands change the cluster'),
    'read-only': flag('reject all changes; the default for a new connection, or for other brokers'),
    update: flag('change a saved connection, and keep what the options leave out'),
  }),
  ...inGroup('general options', {
    data: text('DIR', 'manage the connections of a serve with this --data, which other commands take beside -c'),
    json: sharedOptions.json,
  }),
}

export type ConnectionsContext = CommandContext<typeof options>

const actions = {
  list: 'the saved connections',
  add: 'save a connection under the name that follows; it is read-only unless you allow writes',
  test: 'check the brokers and the registry of the connection whose name follows, step by step',
  remove: 'delete the connection whose name follows, and the passwords that the app has saved for it',
}
type Action = keyof typeof actions

const addressOptions = ['bootstrap-server', 'registry', 'command-config'] as const
const addOptions = [...addressOptions, 'allow-writes', 'read-only', 'update'] as const

export const connections = defineCommand({
  summary: `Manages the connections that commands share with the app. Select one with -c NAME, or with ${connectionVariable}=NAME.`,
  options,
  actions,
  isLocal: true,
  examples: ['add staging --command-config client.properties', 'test staging', 'add staging --update --allow-writes'],
  async run(context) {
    const { action, name } = parseAction(context)
    requireReadableSettings(context.io)
    if (action === 'list') return await list(context)
    if (action === 'test') return await test(context, name)
    if (name === undefined) throw new UsageFailure(`${action} needs the name of a connection`)
    if (action === 'add') return await add(context, name)
    const removed = removeConnection(name, context.io)
    return await print(context, toJson(removed), [`Removed ${removed.name}.`])
  },
})

function parseAction({ given, rest: [action = '', ...words] }: ConnectionsContext): { action: Action; name: string | undefined } {
  if (!Object.hasOwn(actions, action)) throw new UsageFailure(`choose one of ${Object.keys(actions).join(', ')}`)
  const allowed: readonly string[] = { add: addOptions, test: addressOptions }[action] ?? []
  const misplaced = addOptions.find(option => given[option] !== undefined && given[option] !== false && !allowed.includes(option))
  if (misplaced !== undefined) throw new UsageFailure(`--${misplaced} is not valid with ${action}`)
  const names = given.connection === undefined ? words : [...words, given.connection]
  if (action === 'list' && names.length > 0) throw new UsageFailure('list takes no name')
  if (names.length > 1) throw new UsageFailure(`${action} takes one name: put it in quotes if it has spaces`)
  // The message must not repeat the address.
  if ([given['bootstrap-server'], given.registry].some(address => address?.includes('@')))
    throw new UsageFailure(
      "an address must not contain a login. Put it into the file of --command-config; the registry's is basic.auth.user.info=USER:PASSWORD",
    )
  return { action: action as Action, name: names[0] }
}

const print = ({ given, io }: ConnectionsContext, json: unknown, lines: readonly string[]): Promise<void> =>
  io.write(joinLines(given.json ? [JSON.stringify(json)] : lines))

const protocolNames = { plaintext: 'PLAINTEXT', tls: 'SSL', 'sasl-plaintext': 'SASL_PLAINTEXT', 'sasl-tls': 'SASL_SSL' } as const

const toJson = ({ name, bootstrap, registry, security, clientFile, readOnly }: ConnectionProfile) => ({
  name,
  bootstrap,
  registry: registry && replaceLogins(registry.url, ''),
  protocol: protocolNames[security?.protocol ?? 'plaintext'],
  mechanism: security?.protocol.startsWith('sasl') ? (security.mechanism ?? 'PLAIN') : null,
  clientFile: clientFile ?? null,
  readOnly,
})

async function list(context: ConnectionsContext): Promise<void> {
  const { io } = context
  const path = locateSettings(io)
  const { profiles, unreadable } = peekSettings(path)
  const variable = readConnectionVariable(io)
  const selected = variable === undefined ? undefined : findProfile(profiles, variable)
  const listed = profiles.map(profile => ({ ...toJson(profile), selected: profile === selected }))
  const rows = listed.map(it => [
    it.selected ? `${it.name} (selected)` : it.name,
    it.readOnly ? 'read-only' : 'writable',
    it.bootstrap.join(),
    it.registry ?? missingCell,
    [it.protocol, it.mechanism].join(' ').trim(),
    it.clientFile === null ? missingCell : `${it.clientFile}${existsSync(it.clientFile) ? '' : ' (missing)'}`,
  ])
  const header = ['NAME', 'ACCESS', 'BROKERS', 'REGISTRY', 'SECURITY', 'CLIENT FILE']
  const emptyLine = 'No saved connections. Add one with: brokerbench connections add NAME --command-config FILE'
  await print(context, listed, rows.length === 0 ? [emptyLine] : formatTable([header, ...rows]))
  if (unreadable.length > 0) throw new CommandFailure(`${path} also has ${plural(unreadable.length, 'invalid connection')}`)
}

async function add(context: ConnectionsContext, name: string): Promise<void> {
  const saved = await saveConnection(context, name)
  const { bootstrap, registry, clientFile, readOnly } = saved
  const dataOption = formatDataOption(context.given.data)
  await print(context, toJson(saved), [
    `Saved ${saved.name}: brokers ${bootstrap.join()}, ${registry === null ? 'no registry' : `registry ${registry.url}`}.`,
    ...(clientFile ? [`Its login is read from ${clientFile}, so keep that file.`] : []),
    readOnly ? `It is read-only. To allow writes: ${formatAllowWritesCommand(saved.name)}${dataOption}` : 'It allows writes.',
    ...(context.given.update ? [] : [`To test it: brokerbench connections test ${shellText(saved.name)}${dataOption}`]),
  ])
}

async function test(context: ConnectionsContext, name: string | undefined): Promise<void> {
  const { given, io } = context
  const hasAddress = (given['bootstrap-server'] ?? given['command-config']) !== undefined
  const connection = name ?? (hasAddress ? undefined : readConnectionVariable(io))
  if (connection === undefined && !hasAddress) throw new UsageFailure('test needs the name of a connection')
  const { runTestSteps } = await import('../../connection/test-steps.ts')
  const steps = await runTestSteps({ ...context, given: { ...given, connection } })
  const failed = steps.filter(({ state }) => state === 'failed')
  const json = {
    name: connection ?? null,
    ok: failed.length === 0,
    steps: steps.map(({ offer: _offer, required: _required, ...step }) => step),
  }
  const subject = connection ?? 'The connection'
  await print(context, json, [...formatSteps(steps), ...(json.ok ? [`${subject} works.`] : [])])
  if (json.ok) return
  const isBare = connection !== undefined && !hasAddress && isWithoutLogin(findSavedConnection(connection, io))
  const notes = isBare
    ? [`If it needs TLS or a login, run: ${formatClientFileCommand(connection)}${formatDataOption(given.data)}`]
    : []
  throw new CommandFailure(withoutControls(`${subject} failed at ${failed.map(it => it.step).join(' and ')}.`), undefined, notes)
}

const isWithoutLogin = (saved: SavedConnection | undefined): boolean => saved?.security === null && !saved.clientFile

/** A failure can be blamed on an earlier step, and then replaces that step's result. */
function formatSteps(steps: readonly ConnectionTestStep[]): string[] {
  const latest = new Map(steps.filter(({ state }) => state !== 'skipped').map(it => [it.step, it]))
  return formatTable([...latest.values()].map(({ step, state, detail }) => [state, step, detail]))
}
