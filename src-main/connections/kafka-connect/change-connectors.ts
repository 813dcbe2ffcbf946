// Creates, reconfigures and controls connectors, and reads and changes their offsets, through the REST API of a Kafka Connect worker.
import { everyElement } from '../../contract/fields/field-path.ts'
import { badInput } from '../../base/failures.ts'
import type { ChangeOf } from '../../contract/calls/changes.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ConfigCheck, ConnectorOffset } from '../../contract/views/connect.ts'
import { findExactValues, buildPathTree } from '../../formats/json/json-path.ts'
import type { HttpClient } from '../http/http-client.ts'
import { orConnectFailure } from './connect-client.ts'
import { createRedactor, withSecrets } from './hidden-secrets.ts'
import { passwordNames, slowRequestTimeoutMs, validateConfig } from './plugins.ts'
import { connectorPath, fetchConnectorStatus, storedConfig } from './read-connectors.ts'

export interface ConnectorChange {
  readonly method: 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  readonly body?: object | string
}

export async function sendChange(client: HttpClient, { path, ...request }: ConnectorChange, signal: AbortSignal): Promise<null> {
  await client.request(path, { ...request, timeoutMs: slowRequestTimeoutMs, signal })
  return null
}

export const taskRestart = (connector: string, task: number): ConnectorChange => ({
  method: 'POST',
  path: `${connectorPath(connector)}/tasks/${task}/restart`,
})

export async function controlConnector(
  client: HttpClient,
  { connector, action }: Omit<ParsedOf<'connect.control'>, 'connection'>,
  signal: AbortSignal,
): Promise<null> {
  const path = connectorPath(connector)
  if (action !== 'restart' && action !== 'restart-failed')
    return await sendChange(client, { method: 'PUT', path: `${path}/${action}` }, signal)
  const onlyFailed = action === 'restart-failed'
  const options = { method: 'POST', timeoutMs: slowRequestTimeoutMs, signal } as const
  const response = await client.request(`${path}/restart?includeTasks=true&onlyFailed=${onlyFailed}`, options)
  if (response.trim() !== '') return null
  // Before Kafka 3.0 (KIP-745), a worker ignores the parameters, restarts no task, and responds without a body.
  for (const { id, state } of (await fetchConnectorStatus(client, connector, signal))?.tasks ?? [])
    if (!onlyFailed || state === 'FAILED') await sendChange(client, taskRestart(connector, id), signal)
  return null
}

type ConfigRequest = Omit<ParsedOf<'connect.validate'>, 'connection'>

/** Trims a new connector's name. The worker would trim it too, but not the `name` in its config, and then reject the mismatch. */
const normalizeName = ({ connector, isNew }: ConfigRequest): string => (isNew ? connector.trim() : connector)

/**
 * The UI only gets `[hidden]` in place of a secret. This returns the config with the stored secrets put back, and a function `hide` that
 * redacts them from the worker's responses.
 */
function prepareConfig(client: HttpClient, request: ConfigRequest, signal: AbortSignal) {
  const { connector, isNew, config: enteredConfig } = request
  const className = enteredConfig['connector.class']?.trim()
  if (!className) throw badInput('connector.class is missing', 'It names the plugin, such as FileStreamSink.')
  return orConnectFailure('read the settings', async () => {
    const storedSettings = isNew ? {} : await storedConfig(client, connector, signal)
    const config = { ...withSecrets(enteredConfig, storedSettings), 'connector.class': className, name: normalizeName(request) }
    return { config, hide: createRedactor(config, await passwordNames(client, config, signal)) }
  })
}

export async function checkConnector(client: HttpClient, request: ConfigRequest, signal: AbortSignal): Promise<ConfigCheck> {
  const { config, hide: redact } = await prepareConfig(client, request, signal)
  return await orConnectFailure('check the settings', () => validateConfig(client, config, redact, signal), redact)
}

/** Returns the name under which the connector will be saved. Throws BAD_INPUT. */
export function checkSaveRequest(request: ConfigRequest): string {
  const { isNew, initialState } = request
  const connector = normalizeName(request)
  if (connector.trim() === '') throw badInput('the connector needs a name')
  if (isNew && /[/\\%]/.test(connector))
    throw badInput(
      'the name cannot contain /, \\ or %',
      'Kafka 4 creates such a connector, but can then neither change nor delete it.',
    )
  if (isNew && /[{}]/.test(connector))
    throw badInput('the name cannot contain { or }', 'The worker creates such a connector, but reports an error.')
  if (!isNew && initialState !== undefined)
    throw badInput('only a new connector has an initial state', 'Pause, stop or resume the connector instead.')
  return connector
}

/** Creating never replaces a connector of the same name, and updating never recreates a deleted one. */
export async function saveConnector(client: HttpClient, request: ConfigRequest, signal: AbortSignal): Promise<null> {
  const { isNew, initialState } = request
  const connector = checkSaveRequest(request)
  const { config, hide: redact } = await prepareConfig(client, request, signal)
  const change: ConnectorChange = isNew
    ? { method: 'POST', path: '/connectors', body: { name: connector, config, initial_state: initialState } }
    : { method: 'PUT', path: `${connectorPath(connector)}/config`, body: config }
  return await orConnectFailure(`${isNew ? 'create' : 'change'} ${connector}`, () => sendChange(client, change, signal), redact)
}

export const offsetsPath = (connector: string): string => `${connectorPath(connector)}/offsets`

const offsetEntriesPath = buildPathTree([['offsets', everyElement]])
const entryFieldPaths = buildPathTree([['partition'], ['offset']])

/** Offsets in a database log may be 64-bit integers, so the values are extracted as text instead of being parsed. */
export async function readOffsets(client: HttpClient, connector: string, signal: AbortSignal): Promise<ConnectorOffset[]> {
  const text = await client.request(offsetsPath(connector), { timeoutMs: slowRequestTimeoutMs, signal })
  // `findExactValues` takes the number of paths, and returns a list of JSON texts for each path.
  const [entries = []] = findExactValues(text, offsetEntriesPath, 1)
  return entries.map(entry => {
    const [partition, offset] = findExactValues(entry, entryFieldPaths, 2)
    return { partition: partition?.[0] ?? 'null', offset: offset?.[0] ?? 'null' }
  })
}

/** Builds the body as text, so that 64-bit integers keep their digits. */
export function offsetsChange({ connector, offsets }: Omit<ChangeOf<'connect.alterOffsets'>, 'kind'>): ConnectorChange {
  const entries = offsets.map(
    ({ partition, offset }) =>
      `{"partition":${requireJsonObject('partition', partition)},"offset":${requireJsonObject('offset', offset ?? 'null')}}`,
  )
  return { method: 'PATCH', path: offsetsPath(connector), body: `{"offsets":[${entries.join(',')}]}` }
}

/** Returns the text if it is a JSON object or `null`, and throws otherwise. */
export function requireJsonObject(part: string, text: string): string {
  try {
    JSON.parse(text)
    if (/^\s*(\{|null)/.test(text)) return text
  } catch {
    // Reported below.
  }
  throw badInput(`the ${part} is not a JSON object`, 'Write it as the connector does, such as {"position": 120}.')
}
