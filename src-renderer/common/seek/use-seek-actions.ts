// Where a text that names records or a time can lead. The palette, the search box and the start menu all offer these.
import { useMemo } from 'react'
import type { TopicDetail } from '../../../src-main/contract/views/topics.ts'
import type { PartitionCounts } from '../../../src-main/shared/seek/position-tokens.ts'
import {
  formatSeekPosition,
  parseSeekTarget,
  type SeekPosition,
  type SeekTime,
} from '../../../src-main/shared/seek/seek-target.ts'
import { offsetText } from '../../../src-main/shared/text/offset-text.ts'
import { useCall } from '../../bridge/use-call.ts'
import { recallPartitionCounts, toPartitionCounts, useTopicSummaries } from '../../bridge/use-topics.ts'
import { useConnections } from '../cluster/connections.ts'
import { describeRange } from '../time/range-text.ts'
import type { Route } from '../../navigation/pages.ts'
import { toInspectorRoute } from '../../navigation/record-route.ts'
import { openPage } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'

export interface SeekAction {
  readonly label: string
  readonly hint: string
  readonly run: () => void
}

const navigateAction = (name: Omit<SeekAction, 'run'>, route: Route): SeekAction => ({ ...name, run: () => openPage(route) })

export interface SeekActions {
  readonly records: readonly SeekAction[]
  /** Records that the text may not mean, or that are on another connection. They must never be the default choice. */
  readonly alternatives: readonly SeekAction[]
  readonly time: SeekAction | undefined
  readonly problems: readonly string[]
  readonly namesPosition: boolean
}

const noActions: SeekActions = { records: [], alternatives: [], time: undefined, problems: [], namesPosition: false }

interface SeekRequest {
  readonly text: string
  /** The topic on screen. */
  readonly defaultTopic: string | undefined
  readonly nowMs: number
}

export const describeSeekProblems = (problems: readonly string[]): string =>
  `Cannot go there: ${problems.slice(0, 3).join('; ')}.`

export function useSeekActions(connection: string | null, { text, defaultTopic, nowMs }: SeekRequest): SeekActions {
  const summaries = useTopicSummaries(connection)
  const topics = useMemo(() => summaries && toPartitionCounts(summaries), [summaries])
  const timeZone = useTimeZone()
  const target = useMemo(
    () =>
      topics === undefined || text.trim() === '' ? undefined : parseSeekTarget(text, { topics, defaultTopic, timeZone, nowMs }),
    [topics, text, defaultTopic, timeZone, nowMs],
  )
  const loneOffsetTopic = target && [...target.positions, ...target.guesses].find(isLoneOffset)?.topic
  const detail = useCall(
    'topics.detail',
    connection === null || loneOffsetTopic === undefined ? null : { connection, topic: loneOffsetTopic },
  ).data
  const elsewhere = useRecordsElsewhere(connection, text, target?.lacksTopic === true ? topics : undefined)
  return useMemo(() => {
    if (connection === null || topics === undefined || target === undefined) return noActions
    const { positions, ranges, guesses, time, problems, lacksTopic } = target
    const listActions = (listed: readonly SeekPosition[]) =>
      listed.flatMap(it => narrowToPartitions(it, detail)).map(it => buildPositionAction(connection, it, topics))
    const absent = positions.filter(it => narrowToPartitions(it, detail).length === 0)
    const inOpenTopic = listActions(guesses.filter(it => it.topic === defaultTopic))
    return {
      namesPosition: target.namesPosition,
      records: listActions([...positions, ...ranges, ...guesses.filter(it => it.topic !== defaultTopic)]),
      alternatives: [...elsewhere, ...inOpenTopic.map(it => ({ ...it, hint: 'if the open topic is meant' }))],
      time:
        time && buildTimeAction(connection, time, describeRange({ fromMs: time.fromMs, toMs: time.untilMs }, timeZone, nowMs)),
      problems: [
        ...(guesses.length === 0 || lacksTopic ? problems : []),
        ...absent.map(it => `no partition of ${it.topic} has offset ${it.offset}`),
      ],
    }
  }, [connection, topics, target, detail, elsewhere, defaultTopic, timeZone, nowMs])
}

/**
 * Lists the records in topics that only other connections have. A paste never connects to an external cluster, so this uses the topics that
 * are already known. `ownTopics` is undefined if there is nothing to find.
 */
function useRecordsElsewhere(connection: string | null, text: string, ownTopics: PartitionCounts | undefined): SeekAction[] {
  const connections = useConnections(state => state.connections)
  const localId = connections.find(it => it.kind === 'local')?.id
  const localTopics = useTopicSummaries(ownTopics === undefined ? null : (localId ?? null))
  return useMemo(() => {
    if (ownTopics === undefined) return []
    return connections.flatMap(({ id, name }) => {
      const topics = id === localId ? localTopics && toPartitionCounts(localTopics) : recallPartitionCounts(id)
      if (id === connection || topics === undefined) return []
      const { positions, ranges, guesses } = parseSeekTarget(text, {
        topics,
        defaultTopic: undefined,
        timeZone: 'UTC',
        nowMs: null,
      })
      return [...positions, ...ranges, ...guesses]
        .filter(it => !ownTopics.has(it.topic))
        .map(it => ({ ...buildPositionAction(id, it, topics), hint: `on ${name}` }))
    })
  }, [connection, connections, localId, localTopics, ownTopics, text])
}

const isLoneOffset = ({ partition, untilOffset }: SeekPosition): boolean => partition === null && untilOffset === undefined

/** An offset without a partition is offered in each partition that may have it, once their offsets are known. */
function narrowToPartitions(position: SeekPosition, detail: TopicDetail | undefined): SeekPosition[] {
  if (!isLoneOffset(position) || detail?.name !== position.topic) return [position]
  const { offset } = position
  return detail.partitions
    .filter(({ startOffset, endOffset }) => offset >= (startOffset ?? 0) && (endOffset === null || offset < endOffset))
    .map(({ partition }) => ({ ...position, partition }))
}

/** A single record opens in the inspector, and anything else as a list. */
function buildPositionAction(connection: string, position: SeekPosition, topics: PartitionCounts): SeekAction {
  const { topic, partition, offset, untilOffset } = position
  if (partition !== null && untilOffset === undefined) {
    const record = { topic, partition, offset }
    return navigateAction({ label: formatSeekPosition(record), hint: 'record' }, toInspectorRoute(connection, record))
  }
  const partitions = partition === null ? Array.from({ length: topics.get(topic) ?? 0 }, (_, index) => index) : [partition]
  const offsets = partitions.map(it => ({ partition: it, offset, untilOffset: untilOffset ?? offset + 1 }))
  const shown = { start: 'offset', offset: offsetText({ kind: 'offsets', offsets }) }
  const route: Route = { kind: 'topic', connection, topic, view: 'messages', shown }
  return navigateAction({ label: formatSeekPosition(position), hint: 'records' }, route)
}

function buildTimeAction(connection: string, { topic, fromMs, untilMs, note }: SeekTime, label: string): SeekAction {
  const shown = untilMs === null ? { start: 'time', timestampMs: fromMs } : { start: 'between', timestampMs: fromMs, untilMs }
  const route: Route =
    topic === undefined
      ? { kind: 'messages', connection, topics: { kind: 'all' }, shown }
      : { kind: 'topic', connection, topic, view: 'messages', shown }
  const scope = `records of ${topic ?? 'all topics'}`
  return navigateAction({ label, hint: note === null ? scope : `${scope}; ${note}` }, route)
}
