import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { deleteTopics } from '../../../kafka/protocol/messages/20-delete-topics.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import type { TopicImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { type Refusal, refusal, refusalFields } from './decision.ts'

type Request = RequestOf<typeof deleteTopics>
type Response = ResponseOf<typeof deleteTopics>

interface RequestedTopic {
  readonly name: string | null
  readonly topicId: string
}

/** DeleteTopics (20), META-06: the name is free as soon as this is committed; brokers remove the data later. */
export function decideDeleteTopics(state: ControllerState, request: Request): ControllerDecision<Response> {
  const requested: RequestedTopic[] = [...request.topics, ...request.topicNames.map(name => ({ name, topicId: zeroUuid }))]
  const records: MetadataRecord[] = []
  const found = new Map<TopicImage | Refusal, RequestedTopic[]>()
  for (const one of requested) {
    const topic = find(state, one)
    found.set(topic, [...(found.get(topic) ?? []), one])
  }
  const responses = [...found].flatMap(([topic, same]) => {
    if ('error' in topic) return same.map(({ name, topicId }) => ({ name, topicId, ...refusalFields(topic) }))
    if (same.length > 1) return repeated(topic, same)
    records.push({ type: 'RemoveTopicRecord', topicId: topic.topicId })
    return { name: topic.name, topicId: topic.topicId, errorCode: 0, errorMessage: null }
  })
  return { records, reply: { throttleTimeMs: 0, responses } }
}

/** A topic that the request names twice is not deleted, and answered once. */
function repeated(topic: TopicImage, same: readonly RequestedTopic[]): Response['responses'][number] {
  const byName = same.some(one => one.name !== null)
  const byId = same.some(one => one.name === null)
  const bothWays = 'The provided topic name maps to an ID that was already supplied.'
  const why = byName && byId ? bothWays : byName ? 'Duplicate topic name.' : 'Duplicate topic id.'
  const { name, topicId } = topic
  const named = { name: byName ? name : null, topicId: byId ? topicId : zeroUuid }
  return { ...named, ...refusalFields(refusal('INVALID_REQUEST', why)) }
}

function find(state: ControllerState, requested: RequestedTopic): TopicImage | Refusal {
  if (state.defaults.staticConfigs.get('delete.topic.enable') === 'false') return refusal('TOPIC_DELETION_DISABLED')
  const hasId = requested.topicId !== zeroUuid
  if (hasId && requested.name !== null) return refusal('INVALID_REQUEST', 'You may not specify both topic name and topic id.')
  if (!hasId && requested.name === null) return refusal('INVALID_REQUEST', 'Neither topic name nor id were specified.')
  if (hasId) return state.image.topicsById.get(requested.topicId) ?? refusal('UNKNOWN_TOPIC_ID')
  return state.image.topicsByName.get(requested.name ?? '') ?? refusal('UNKNOWN_TOPIC_OR_PARTITION')
}
