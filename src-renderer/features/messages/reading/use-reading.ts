import { useCallback, useMemo, useState } from 'react'
import type { DecoderChoices } from '../../../common/decoder-choice.ts'
import type { TopicStart } from '../../../navigation/topic-address.ts'
import type { SavedView } from './saved-views.ts'
import type { ReadContext } from './read-context.ts'
import { rangeOf } from '../toolbar/start-choice.ts'
import type { StartChoice } from '../toolbar/start-choice.ts'

export interface ReadingInput {
  readonly connection: string
  readonly topic: string
  readonly decoders: DecoderChoices
  readonly choice: StartChoice
  readonly at: TopicStart | undefined
  /** The saved choices, if there are any. */
  readonly kept: SavedView | undefined
}

export interface MessageReading {
  readonly context: ReadContext
  /** Increases with every `readAgain`. */
  readonly round: number
  readonly readAgain: () => void
  readonly partitions: readonly number[] | null
  readonly onPartitions: (partitions: readonly number[] | null) => void
  readonly isolation: ReadContext['isolation']
  readonly onIsolation: (isolation: ReadContext['isolation']) => void
  readonly showControl: boolean
  readonly onShowControl: (isShown: boolean) => void
}

/** Takes `round` so that `useMemo` reads the time again. */
const nowIn = (_round: number): number => Date.now()

/** The range and options for reading. While a new range is being typed, the last valid one stays. */
export function useReading({ connection, topic, decoders, choice, at, kept }: ReadingInput): MessageReading {
  const firstPartitions = at?.kind === 'record' ? [at.partition] : null
  const [partitions, onPartitions] = useState<readonly number[] | null>(kept === undefined ? firstPartitions : kept.partitions)
  const [isolation, onIsolation] = useState<ReadContext['isolation']>(kept?.isolation ?? 'read-committed')
  const [showControl, onShowControl] = useState(kept?.showControl ?? false)
  const [round, setRound] = useState(0)
  // Ranges such as the last hour move on with every `readAgain`.
  const range = useMemo(() => rangeOf(choice, nowIn(round)), [choice, round])
  const [last, setLast] = useState(range)
  if (range !== null && last !== range) setLast(range)
  const context = useMemo((): ReadContext => {
    const { start, untilMs } = range ?? last ?? { start: { kind: 'newest' as const }, untilMs: null }
    const [keyDecoder, valueDecoder] = [decoders.key, decoders.value]
    return { connection, topic, partitions, isolation, keyDecoder, valueDecoder, start, untilMs }
  }, [connection, topic, partitions, isolation, decoders, range, last])
  const readAgain = useCallback(() => setRound(count => count + 1), [])
  return useMemo(
    () => ({ context, round, readAgain, partitions, onPartitions, isolation, onIsolation, showControl, onShowControl }),
    [context, round, readAgain, partitions, isolation, showControl],
  )
}
