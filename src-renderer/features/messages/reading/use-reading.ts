import { useCallback, useMemo, useState } from 'react'
import { useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { clearScan, scanKey } from '../scan/scan-runs.ts'
import { resolveRange, type StartChoice } from '../toolbar/start-choice.ts'
import type { ReadContext } from './read-context.ts'
import type { TabState } from './tab-state.ts'

export type ReadingChoices = Pick<TabState, 'choice' | 'partitions' | 'isolation' | 'showControl'>

export interface MessageReading extends ReadingChoices {
  readonly context: ReadContext
  /** Counts the calls of `change`, so that reading restarts even if the choices are the same. */
  readonly round: number
  /** Restarts reading and searching even if nothing changed, which advances relative ranges such as the last hour. */
  readonly change: (choices: Partial<ReadingChoices>) => void
  /** Changes where reading starts. */
  readonly choose: (choice: StartChoice) => void
  /** The order that the user chose. Null for the default: by time, and descending only if reading starts at the newest record. */
  readonly sorting: Sorting | null
  /** Unlike `change`, this does not restart reading. */
  readonly setSorting: (sorting: Sorting | null) => void
}

/** Owns the position, the options for reading, and the order of the rows. */
export function useReading(
  connection: string,
  topic: string,
  initialChoices: ReadingChoices & Pick<TabState, 'sorting'>,
): MessageReading {
  const [decoders] = useDecoderChoices(connection, topic)
  const [state, setState] = useState(() => {
    const { choice, partitions, isolation, showControl } = initialChoices
    return { choice, partitions, isolation, showControl, round: 0, changedAtMs: Date.now() }
  })
  const change = useCallback<MessageReading['change']>(
    choices => {
      const changedAtMs = Date.now()
      clearScan(scanKey(connection, topic))
      setState(previous => ({ ...previous, ...choices, round: previous.round + 1, changedAtMs }))
    },
    [connection, topic],
  )
  const [sorting, setSorting] = useState(initialChoices.sorting ?? null)
  const reading = useMemo(() => {
    const { changedAtMs, ...readingChoices } = state
    const { partitions, isolation, choice } = readingChoices
    const { start, untilMs } = resolveRange(choice, changedAtMs) ?? { start: { kind: 'newest' as const }, untilMs: null }
    const keyDecoder = decoders.key
    const valueDecoder = decoders.value
    const context = { connection, topic, partitions, isolation, keyDecoder, valueDecoder, start, untilMs }
    return { ...readingChoices, context, change, choose: (next: StartChoice) => change({ choice: next }) }
  }, [connection, topic, state, decoders, change])
  return useMemo(() => ({ ...reading, sorting, setSorting }), [reading, sorting])
}
