import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { deleteTopics } from '../../../kafka/protocol/messages/20-delete-topics.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import type { TopicImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { isRefusal, type Refusal, refusal, refusalFields } from './decision.ts'

type Request = RequestOf<typeof deleteTopics>
type Response = ResponseOf<typeof deleteTopics>

/** A request names a topic either by name, with a zero id, or by id, with a null name. */
interface RequestedTopic {
  readonly name: string | null
  readonly topicId: string
}

/**
 * Returns the metadata records and the response for DeleteTopics (20). A topic's name is free as soon as the records are committed, and
 * the brokers remove its data later (META-06).
 */
export function decideDeleteTopics(state: ControllerState, request: Request): ControllerDecision<Response> {
  const requested: RequestedTopic[] = [...request.topics, ...request.topicNames.map(name => ({ name, topicId: zeroUuid }))]
  const records: MetadataRecord[] = []
  const responses: Response['responses'][number][] = []
  for (const { topicOrError, entries } of groupByTopic(state, requested)) {
    if (isRefusal(topicOrError)) {
      for (const { name, topicId } of entries) responses.push({ name, topicId, ...refusalFields(topicOrError) })
    } else if (entries.length > 1) {
      responses.push(rejectDuplicate(topicOrError, entries))
    } else {
      const { name, topicId } = topicOrError
      records.push({ type: 'RemoveTopicRecord', topicId })
      responses.push({ name, topicId, errorCode: 0, errorMessage: null })
    }
  }
  return { records, reply: { throttleTimeMs: 0, responses } }
}

interface TopicEntries {
  readonly topicOrError: TopicImage | Refusal
  readonly entries: RequestedTopic[]
}

/** Groups the entries that name the same topic, whether by name or by id. An entry with an error forms a group of its own. */
function groupByTopic(state: ControllerState, requested: readonly RequestedTopic[]): TopicEntries[] {
  const groups: TopicEntries[] = []
  const groupsByTopicId = new Map<string, TopicEntries>()
  for (const entry of requested) {
    const topicOrError = findTopic(state, entry)
    if (isRefusal(topicOrError)) {
      groups.push({ topicOrError, entries: [entry] })
      continue
    }
    let group = groupsByTopicId.get(topicOrError.topicId)
    if (group === undefined) {
      group = { topicOrError, entries: [] }
      groupsByTopicId.set(topicOrError.topicId, group)
      groups.push(group)
    }
    group.entries.push(entry)
  }
  return groups
}

/** A topic that the request names twice is not deleted, and gets a single error in the response. */
function rejectDuplicate(topic: TopicImage, entries: readonly RequestedTopic[]): Response['responses'][number] {
  const isByName = entries.some(entry => entry.name !== null)
  const isById = entries.some(entry => entry.name === null)
  const { name, topicId } = topic
  const identifiers = { name: isByName ? name : null, topicId: isById ? topicId : zeroUuid }
  return { ...identifiers, ...refusalFields(refusal('INVALID_REQUEST', describeDuplicate(isByName, isById))) }
}

function describeDuplicate(isByName: boolean, isById: boolean): string {
  if (isByName && isById) return 'The provided topic name maps to an ID that was already supplied.'
  return isByName ? 'Duplicate topic name.' : 'Duplicate topic id.'
}

function findTopic(state: ControllerState, requested: RequestedTopic): TopicImage | Refusal {
  if (state.defaults.staticConfigs.get('delete.topic.enable') === 'false') return refusal('TOPIC_DELETION_DISABLED')
  const hasId = requested.topicId !== zeroUuid
  if (hasId && requested.name !== null) return refusal('INVALID_REQUEST', 'You may not specify both topic name and topic id.')
  if (!hasId && requested.name === null) return refusal('INVALID_REQUEST', 'Neither topic name nor id were specified.')
  if (hasId) return state.image.topicsById.get(requested.topicId) ?? refusal('UNKNOWN_TOPIC_ID')
  return state.image.topicsByName.get(requested.name ?? '') ?? refusal('UNKNOWN_TOPIC_OR_PARTITION')
}
