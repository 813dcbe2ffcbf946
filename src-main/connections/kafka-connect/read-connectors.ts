import { z } from 'zod'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type {
  ConnectorConfig,
  ConnectCluster,
  ConnectInstance,
  ConnectorDetail,
  ConnectorSummary,
} from '../../contract/views/connect.ts'
import type { HttpClient } from '../http/http-client.ts'
import { createRedactor, withHiddenSecrets } from './hidden-secrets.ts'
import { HttpError } from '../http/http-error.ts'
import { describeWorker, parseConnectResponse } from './connect-client.ts'
import { passwordNames, slowRequestTimeoutMs } from './plugins.ts'

const instance = z.object({ state: z.string(), worker_id: z.string().nullish(), trace: z.string().nullish() })
const status = z.object({ connector: instance, tasks: z.array(instance.extend({ id: z.number() })) })
/** A setting without a value means the same as a missing one. */
const config = z
  .record(z.string(), z.string().nullable())
  .transform(
    (all): ConnectorConfig => Object.fromEntries(Object.entries(all).filter((it): it is [string, string] => it[1] !== null)),
  )
const info = z.object({ config, type: z.string().nullish() })
/** A connector has no status until a worker has started it. */
const expanded = z.object({ status: status.nullish(), info: info.nullish() })
type Expanded = z.output<typeof expanded>

const concurrentRequestsMax = 4
const causeCharsMax = 500

export const connectorPath = (name: string): string => `/connectors/${encodeURIComponent(name)}`

export async function listConnectors(client: HttpClient, signal: AbortSignal): Promise<Omit<ConnectCluster, 'url'>> {
  const [about, names, listed] = await Promise.all([
    describeWorker(client, signal),
    client.request('/connectors', { signal }).then(text => parseConnectResponse(text, z.array(z.string()))),
    expandedList(client, signal),
  ])
  const left = names.filter(name => !Object.hasOwn(listed, name))
  const others = await mapConcurrently(left, concurrentRequestsMax, name => readAlone(client, name, signal))
  const all = [...Object.entries(listed), ...others.flat()].sort(([a], [b]) => (a < b ? -1 : 1))
  const connectors = await mapConcurrently(all, concurrentRequestsMax, async ([name, one]) => {
    const settings = one.info?.config ?? {}
    const passwords = tracesOf(one).length === 0 ? new Set<string>() : await passwordNames(client, settings, signal)
    return summaryOf(name, one, createRedactor(settings, passwords))
  })
  return { version: about.version, kafkaClusterId: about.kafka_cluster_id ?? null, connectors }
}

/** The worker leaves out connectors that have no status yet, and some versions fail altogether if one connector lacks its plugin. */
async function expandedList(client: HttpClient, signal: AbortSignal): Promise<Record<string, Expanded>> {
  try {
    const text = await client.request('/connectors?expand=status&expand=info', { signal })
    return parseConnectResponse(text, z.record(z.string(), expanded))
  } catch (error) {
    if (error instanceof HttpError && error.response?.status === 500) return {}
    throw error
  }
}

/** Returns nothing for a connector that has been deleted meanwhile, or that the user may not see. */
async function readAlone(client: HttpClient, name: string, signal: AbortSignal): Promise<[string, Expanded][]> {
  try {
    const settings = await readPart(client, name, '', info, signal)
    return [[name, { info: settings, status: await readPart(client, name, '/status', status, signal).catch(nullIf('missing')) }]]
  } catch (error) {
    if (!(error instanceof HttpError)) throw error
    if (error.kind === 'missing' || error.response?.status === 403) return []
    // Secrets cannot be redacted without the config, so only this part of the worker's message is passed on.
    const trace = /Failed to find any class [\w ]+ matches [\w.$]+/.exec(error.response?.message ?? '')?.[0]
    if (trace === undefined) throw error
    return [[name, { status: { connector: { state: 'FAILED', trace }, tasks: [] } }]]
  }
}

/** A request for the connector itself blocks until a rebalance has finished. */
async function readPart<S extends z.ZodType>(client: HttpClient, name: string, part: string, schema: S, signal: AbortSignal) {
  const options = part === '' ? { signal, timeoutMs: slowRequestTimeoutMs } : { signal }
  return parseConnectResponse(await client.request(`${connectorPath(name)}${part}`, options), schema)
}

/** The stored config of a connector, including its secrets. Never send it to the UI. */
export const storedConfig = async (client: HttpClient, name: string, signal: AbortSignal): Promise<ConnectorConfig> =>
  (await readPart(client, name, '', info, signal)).config

export async function connectorDetail(client: HttpClient, name: string, signal: AbortSignal): Promise<ConnectorDetail> {
  const request = <S extends z.ZodType>(part: string, schema: S) => readPart(client, name, part, schema, signal)
  const [settings, state, used] = await Promise.all([
    request('', info),
    request('/status', status).catch(nullIf('missing')),
    request('/topics', z.record(z.string(), z.object({ topics: z.array(z.string()) }))).catch(nullIf('missing', 'refused')),
  ])
  const passwords = await passwordNames(client, settings.config, signal)
  const hide = createRedactor(settings.config, passwords)
  const one = { info: settings, status: state }
  return {
    ...summaryOf(name, one, hide),
    config: withHiddenSecrets(settings.config, passwords),
    activeTopics: Object.values(used ?? {}).flatMap(({ topics }) => topics.toSorted()),
    traces: tracesOf(one).map(({ task, trace }) => ({ task, trace: hide(trace) })),
  }
}

const nullIf =
  (...kinds: HttpError['kind'][]) =>
  (error: unknown): null => {
    if (error instanceof HttpError && kinds.includes(error.kind)) return null
    throw error
  }

const tracesOf = ({ status: state }: Expanded): ConnectorDetail['traces'] =>
  [{ id: null, trace: state?.connector.trace }, ...(state?.tasks ?? [])].flatMap(({ id, trace }) =>
    trace ? [{ task: id, trace }] : [],
  )

function summaryOf(name: string, one: Expanded, hide: (text: string) => string): ConnectorSummary {
  const settings = one.info?.config ?? {}
  const type = one.info?.type ?? 'unknown'
  const viewOf = ({ state, worker_id: worker, trace }: z.output<typeof instance>): ConnectInstance => ({
    state,
    worker: worker ?? null,
    cause: trace ? innermostCause(hide(trace)) : null,
  })
  const topics = settings['topics'] ?? settings['topic'] ?? settings['kafka.topic'] ?? ''
  const prefix = settings['topic.prefix']
  return {
    name,
    type,
    className: settings['connector.class'] ?? '',
    ...viewOf(one.status?.connector ?? { state: 'UNASSIGNED' }),
    tasks: (one.status?.tasks ?? []).map(task => ({ task: task.id, ...viewOf(task) })).sort((a, b) => a.task - b.task),
    topics: topics.split(',').flatMap(topic => topic.trim() || []),
    topicPattern: settings['topics.regex'] || (prefix ? `${prefix}*` : null),
    group: type === 'sink' ? (settings['consumer.override.group.id'] ?? `connect-${name}`) : null,
  }
}

/** Returns the root cause in a Java stack trace, such as `JsonParseException: Unexpected end-of-input`. */
function innermostCause(trace: string): string {
  const lines = trace.split(/\r?\n/)
  const line = lines.findLast(it => it.startsWith('Caused by: '))?.slice('Caused by: '.length) ?? lines[0] ?? ''
  return line.slice(0, causeCharsMax).replace(/^(?:[a-z_]\w*\.)+(?=[A-Z])/, '')
}
