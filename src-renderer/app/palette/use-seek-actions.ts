// The palette's items for a text that names records or a time.
import { useMemo, useState } from 'react'
import { parseSeekTarget, type SeekPosition, type SeekTime } from '../../../src-main/shared/seek/seek-target.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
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
  readonly time: Action | undefined
  readonly problems: readonly string[]
}

const noActions: SeekActions = { records: [], time: undefined, problems: [] }

export function useSeekActions(connection: string | null, text: string): SeekActions {
  const summaries = useTopicSummaries(connection)
  const topics = useMemo(() => summaries && new Map(summaries.map(it => [it.name, it.partitionCount])), [summaries])
  const route = useActiveRoute()
  const defaultTopic = route?.kind === 'topic' && route.connection === connection ? route.topic : undefined
  const timeZone = useTimeZone()
  const [nowMs] = useState(Date.now)
  return useMemo(() => {
    if (connection === null || topics === undefined || text.trim() === '') return noActions
    const { positions, guesses, time, problems } = parseSeekTarget(text, { topics, defaultTopic, timeZone, nowMs })
    return {
      records: [...positions, ...guesses].flatMap(position =>
        listPositionActions(connection, position, topics.get(position.topic) ?? 0),
      ),
      time:
        time && buildTimeAction(connection, time, describeRange({ fromMs: time.fromMs, toMs: time.untilMs }, timeZone, nowMs)),
      problems: guesses.length > 0 ? [] : problems,
    }
  }, [connection, topics, text, defaultTopic, timeZone, nowMs])
}

/** An offset without a partition is offered in each. */
function listPositionActions(connection: string, { topic, partition, offset }: SeekPosition, partitionCount: number): Action[] {
  const partitions = partition === null ? Array.from({ length: partitionCount }, (_, index) => index) : [partition]
  return partitions.map(number => {
    const position = { topic, partition: number, offset }
    return navigateAction({ label: positionName(position), hint: texts.palette.record }, toInspectorRoute(connection, position))
  })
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
