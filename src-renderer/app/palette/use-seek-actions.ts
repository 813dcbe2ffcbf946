// The palette's items for a text that names records or a time.
import { useMemo, useState } from 'react'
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
import { useConnections } from '../../common/cluster/connections.ts'
import { describeRange } from '../../common/time/range-text.ts'
import { positionName } from '../../common/topics/partition-name.ts'
import type { Route } from '../../navigation/pages.ts'
import { toInspectorRoute } from '../../navigation/record-route.ts'
import { useActiveRoute } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { texts } from '../texts.ts'
import { type Action, navigateAction } from './palette-actions.ts'

export interface SeekActions {
  readonly records: readonly Action[]
  /** Records that the text may not mean, or that are on another connection. They must never be the default choice. */
  readonly alternatives: readonly Action[]
  readonly time: Action | undefined
  readonly problems: readonly string[]
}

const noActions: SeekActions = { records: [], alternatives: [], time: undefined, problems: [] }

export function useSeekActions(connection: string | null, text: string): SeekActions {
  const summaries = useTopicSummaries(connection)
  const topics = useMemo(() => summaries && toPartitionCounts(summaries), [summaries])
  const route = useActiveRoute()
  const defaultTopic = route?.kind === 'topic' && route.connection === connection ? route.topic : undefined
  const timeZone = useTimeZone()
  const [nowMs] = useState(Date.now)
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
      records: listActions([...positions, ...ranges, ...guesses.filter(it => it.topic !== defaultTopic)]),
      alternatives: [...elsewhere, ...inOpenTopic.map(it => ({ ...it, hint: texts.palette.inOpenTopic }))],
      time:
        time && buildTimeAction(connection, time, describeRange({ fromMs: time.fromMs, toMs: time.untilMs }, timeZone, nowMs)),
      problems: [
        ...(guesses.length === 0 || lacksTopic ? problems : []),
        ...absent.map(it => texts.palette.noSuchOffset(it.topic, it.offset)),
      ],
    }
  }, [connection, topics, target, detail, elsewhere, defaultTopic, timeZone, nowMs])
}

/**
 * Lists the records in topics that only other connections have. A paste never connects to an external cluster, so this uses the topics that
 * are already known. `ownTopics` is undefined if there is nothing to find.
 */
function useRecordsElsewhere(connection: string | null, text: string, ownTopics: PartitionCounts | undefined): Action[] {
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
        .map(it => ({ ...buildPositionAction(id, it, topics), hint: texts.palette.onConnection(name) }))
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
function buildPositionAction(connection: string, position: SeekPosition, topics: PartitionCounts): Action {
  const { topic, partition, offset, untilOffset } = position
  if (partition !== null && untilOffset === undefined) {
    const record = { topic, partition, offset }
    return navigateAction({ label: positionName(record), hint: texts.palette.record }, toInspectorRoute(connection, record))
  }
  const partitions = partition === null ? Array.from({ length: topics.get(topic) ?? 0 }, (_, index) => index) : [partition]
  const offsets = partitions.map(it => ({ partition: it, offset, untilOffset: untilOffset ?? offset + 1 }))
  const shown = { start: 'offset', offset: offsetText({ kind: 'offsets', offsets }) }
  const route: Route = { kind: 'topic', connection, topic, view: 'messages', shown }
  return navigateAction({ label: formatSeekPosition(position), hint: texts.palette.range }, route)
}

function buildTimeAction(connection: string, { topic, fromMs, untilMs, note }: SeekTime, label: string): Action {
  const shown = untilMs === null ? { start: 'time', timestampMs: fromMs } : { start: 'between', timestampMs: fromMs, untilMs }
  const route: Route =
    topic === undefined
      ? { kind: 'messages', connection, topics: { kind: 'all' }, shown }
      : { kind: 'topic', connection, topic, view: 'messages', shown }
  const scope = texts.palette.recordsOf(topic)
  return navigateAction({ label, hint: note === null ? scope : `${scope}; ${note}` }, route)
}
