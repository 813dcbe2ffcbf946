import { useCallback, useMemo, useState } from 'react'
import { useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { clearScan, scanKey } from '../scan/scan-runs.ts'
import { resolveRange, type StartChoice } from '../toolbar/start-choice.ts'
import type { ReadContext } from './read-context.ts'
import type { TabState } from './tab-state.ts'

/** `choice` is where reading starts, and `showControl` includes control records such as transaction markers. */
export type ReadingChoices = Pick<TabState, 'choice' | 'partitions' | 'isolation' | 'showControl'>

export interface MessageReading extends ReadingChoices {
  /** The choices as the main process needs them: with the decoders, and with relative times resolved. */
  readonly context: ReadContext
  /** Counts the calls of `change`, so that reading restarts even if the choices are the same. */
  readonly restartCount: number
  /** Restarts reading and searching even if nothing changed, which advances relative ranges such as the last hour. */
  readonly change: (choices: Partial<ReadingChoices>) => void
  /** Changes where reading starts. */
  readonly choose: (choice: StartChoice) => void
  /** The order that the user chose. Null for the default: by time, and descending only if reading starts at the newest record. */
  readonly sorting: Sorting | null
  /** Unlike `change`, this does not restart reading. */
  readonly setSorting: (sorting: Sorting | null) => void
}

/** The range to read while the chosen one is incomplete. */
const newestRecords = { start: { kind: 'newest' }, untilMs: null } as const

/** Holds what the user has chosen in the Messages toolbar: where to start reading, which records to include, and their order. */
export function useReading(
  connection: string,
  topic: string,
  initialChoices: ReadingChoices & Pick<TabState, 'sorting'>,
): MessageReading {
  const [decoders] = useDecoderChoices(connection, topic)
  const [state, setState] = useState(() => {
    const { choice, partitions, isolation, showControl } = initialChoices
    return { choice, partitions, isolation, showControl, restartCount: 0, changedAtMs: Date.now() }
  })
  const change = useCallback<MessageReading['change']>(
    choices => {
      const changedAtMs = Date.now()
      // A scan is a search of the topic. Its results belong to the old choices.
      clearScan(scanKey(connection, topic))
      setState(previous => ({ ...previous, ...choices, restartCount: previous.restartCount + 1, changedAtMs }))
    },
    [connection, topic],
  )
  const [sorting, setSorting] = useState(initialChoices.sorting ?? null)
  const reading = useMemo(() => {
    const { changedAtMs, ...readingChoices } = state
    const { partitions, isolation, choice } = readingChoices
    const { start, untilMs } = resolveRange(choice, changedAtMs) ?? newestRecords
    const keyDecoder = decoders.key
    const valueDecoder = decoders.value
    const context = { connection, topic, partitions, isolation, keyDecoder, valueDecoder, start, untilMs }
    return { ...readingChoices, context, change, choose: (next: StartChoice) => change({ choice: next }) }
  }, [connection, topic, state, decoders, change])
  return useMemo(() => ({ ...reading, sorting, setSorting }), [reading, sorting])
}
