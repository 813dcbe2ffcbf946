// Some clusters, such as WarpStream and Kafka before 2.3, have only AlterConfigs. It replaces all of a topic's overrides, so those that
// are not being changed have to be sent again.
import { alterConfigs, type ConfigChange } from '../../../broker-core/client/admin/configs.ts'
import { controllerCall } from '../../../broker-core/client/admin/controller-call.ts'
import { type Outcome, outcomeOf } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { alterConfigs as alterConfigsApi } from '../../../broker-core/kafka/protocol/messages/33-alter-configs.ts'
import { incrementalAlterConfigs } from '../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { badInput, refused, toClientError } from '../../base/failures.ts'
import type { ConfigEntryView } from '../../contract/views/topics.ts'
import { formatList } from '../../shared/text/lists.ts'
import { readTopicConfig } from './topic-config.ts'

export interface TopicConfigRequest {
  readonly topic: string
  readonly set: Readonly<Record<string, string>>
  readonly reset: readonly string[]
}

export async function alterTopicConfig(client: KafkaClient, request: TopicConfigRequest, signal: AbortSignal): Promise<void> {
  const { topic, set, reset } = request
  const changes: ConfigChange[] = [
    ...Object.entries(set).map(([name, value]) => ({ name, operation: 'set' as const, value })),
    ...reset.map(name => ({ name, operation: 'remove' as const, value: null })),
  ]
  if (changes.length === 0) throw badInput('there is nothing to change')
  const outcome =
    (await findConfigApi(client, signal)) === 'replacing'
      ? await replaceOverrides(client, request, signal)
      : await alterConfigs(client, { type: 'topic', name: topic }, changes, { signal })
  // Both APIs need the same permission.
  if (outcome.error !== 'NONE') throw toClientError(outcome.error, outcome.message, { api: 'IncrementalAlterConfigs', topic })
}

export const findConfigApi = (client: KafkaClient, signal: AbortSignal): Promise<'incremental' | 'replacing' | 'none'> =>
  client.retry(
    async () => {
      if ((await client.versionsOf(incrementalAlterConfigs, { to: 'any' })) !== undefined) return 'incremental'
      return (await client.versionsOf(alterConfigsApi, { to: 'any' })) === undefined ? 'none' : 'replacing'
    },
    { signal },
  )

const listUntouched = (entries: readonly ConfigEntryView[], { set, reset }: TopicConfigRequest) =>
  entries.filter(({ name }) => !Object.hasOwn(set, name) && !reset.includes(name))

/** Returns why AlterConfigs could lose another override, or null if it cannot. */
export function findReplacementProblem(entries: readonly ConfigEntryView[], request: TopicConfigRequest): string | null {
  const unreadable = listUntouched(entries, request)
    .filter(({ source, value }) => source === 'unknown' || (source === 'topic' && value === null))
    .map(it => it.name)
  if (entries.length > 0 && unreadable.length === 0) return null
  const names = formatList(unreadable) || 'its other properties'
  return `This cluster can only replace a topic’s whole configuration, and does not reveal what ${request.topic} sets for ${names}. That would be lost.`
}

async function replaceOverrides(client: KafkaClient, request: TopicConfigRequest, signal: AbortSignal): Promise<Outcome> {
  const { topic, set } = request
  const entries = await readTopicConfig(client, topic, signal)
  const problem = findReplacementProblem(entries, request)
  if (problem !== null) throw refused(problem)
  const configs = [
    ...listUntouched(entries, request).flatMap(({ name, value, source }) => (source === 'topic' ? [{ name, value }] : [])),
    ...Object.entries(set).map(([name, value]) => ({ name, value })),
  ]
  const body = { resources: [{ resourceType: resourceTypes.topic, resourceName: topic, configs }], validateOnly: false }
  const reply = await controllerCall(client, alterConfigsApi, body, ({ responses }) => responses.map(it => it.errorCode), {
    signal,
  })
  const [result] = reply.responses
  return outcomeOf(result?.errorCode ?? errorCode('UNKNOWN_SERVER_ERROR'), result?.errorMessage)
}
