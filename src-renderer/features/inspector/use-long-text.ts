import { useCallback, useEffect, useRef, useState } from 'react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { DecoderChoice } from '../../common/decoders/decoder-choice.ts'
import type { RecordId } from '../../common/records/compare-pair.ts'
import type { PartName } from '../../common/records/read-part.ts'

// A record's detail has only the beginning of a long key, value or header. This hook loads the rest when the user asks for it.

/** Few enough to append to the editor without a noticeable pause. */
const charsPerRequest = 262_144
const charsPerLoadMore = 1_048_576
/** The UI shows at most this much of a text. Longer texts can be exported. */
export const textCharsMax = 33_554_432

export const noChunks: readonly string[] = []

export interface LongText {
  /** The chunks that were loaded after the first one, which comes with the record. */
  readonly laterChunks: readonly string[]
  /** The number of characters loaded so far. */
  readonly chars: number
  /** Null until a further chunk has been loaded. */
  readonly totalChars: number | null
  readonly isWhole: boolean
  readonly isLoading: boolean
  readonly failure: Failure | undefined
  readonly loadMore: () => void
  readonly loadAll: () => void
  readonly stop: () => void
}

interface LongTextSource {
  readonly record: RecordId
  readonly part: PartName
  readonly decoder: DecoderChoice
  /** The beginning of the text, which comes with the record. */
  readonly firstChunk: string
  /** True if `firstChunk` is already the whole text. */
  readonly isWhole: boolean
}

interface LoadState {
  /** Identifies the record, part and decoder that this state belongs to. */
  readonly textId: string
  readonly firstChunk: string
  readonly laterChunks: readonly string[]
  /** The length of `firstChunk` and `laterChunks` together. */
  readonly chars: number
  readonly totalChars: number | null
  readonly isLoading: boolean
  readonly failure: Failure | undefined
}

/** Loads the rest of a long text on demand, chunk by chunk, up to `textCharsMax`. */
export function useLongText(source: LongTextSource): LongText {
  const textId = JSON.stringify([source.record, source.part, source.decoder])
  const { firstChunk } = source
  const initialState: LoadState = {
    textId,
    firstChunk,
    laterChunks: noChunks,
    chars: firstChunk.length,
    totalChars: null,
    isLoading: false,
    failure: undefined,
  }
  const [storedState, setStoredState] = useState<LoadState>(initialState)
  // The stored state is ignored once a different text is shown.
  const loaded = storedState.textId === textId && storedState.firstChunk === firstChunk ? storedState : initialState
  // A ref, through which `load` sees the values of the latest render.
  const latest = useLatestValue({ source, loaded })
  const runningLoad = useRef<AbortController | undefined>(undefined)

  const stop = useCallback(() => runningLoad.current?.abort(), [])
  // The cleanup stops a running load when a different text is shown.
  useEffect(() => stop, [textId, stop])
  const load = useCallback(
    async (moreChars: number) => {
      if (latest.current.loaded.isLoading) return
      const abort = new AbortController()
      runningLoad.current = abort
      const stateAtStart = latest.current.loaded
      const targetChars = Math.min(textCharsMax, stateAtStart.chars + moreChars)
      await loadUntil(latest.current.source, stateAtStart, targetChars, abort.signal, nextState => {
        const isSameTextShown = latest.current.loaded.textId === stateAtStart.textId
        if (isSameTextShown) setStoredState(nextState)
      })
    },
    [latest],
  )
  return {
    ...loaded,
    isWhole: source.isWhole || (loaded.totalChars !== null && loaded.chars >= loaded.totalChars),
    loadMore: useCallback(() => void load(charsPerLoadMore), [load]),
    loadAll: useCallback(() => void load(textCharsMax), [load]),
    stop,
  }
}

/** Loads chunks until the text is complete or has `targetChars` characters. Calls `report` after every change. */
async function loadUntil(
  { record, part, decoder }: LongTextSource,
  start: LoadState,
  targetChars: number,
  signal: AbortSignal,
  report: (loaded: LoadState) => void,
): Promise<void> {
  let loaded: LoadState = { ...start, isLoading: true, failure: undefined }
  report(loaded)
  try {
    while (loaded.chars < targetChars && loaded.chars < (loaded.totalChars ?? targetChars)) {
      const input = {
        ...record,
        part,
        decoder,
        from: loaded.chars,
        length: Math.min(charsPerRequest, targetChars - loaded.chars),
      }
      const { text, totalChars } = await bridge.call('records.text', input, signal)
      loaded = { ...loaded, laterChunks: [...loaded.laterChunks, text], chars: loaded.chars + text.length, totalChars }
      report(loaded)
      if (text === '') break
    }
    report({ ...loaded, isLoading: false })
  } catch (error) {
    report({ ...loaded, isLoading: false, failure: signal.aborted ? undefined : failureOf(error) })
  }
}
