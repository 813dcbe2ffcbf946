// Runs a search of all topics. The main process streams the matches and its progress in the call `trace.follow`.
import { useState } from 'react'
import { texts } from './texts.ts'
import { countRecordsRead, noSearchResults, applySearchItem, type SearchResults } from './search-state.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { useStream } from '../../bridge/use-stream.ts'

export interface AllTopicsRun {
  readonly results: SearchResults
  /** `idle`: there is nothing to search for. `stopped`: the user has stopped the search. */
  readonly phase: 'idle' | 'reading' | 'done' | 'stopped'
  readonly failure: Failure | undefined
  /** Stops the search, but keeps its results. */
  stop(): void
}

/** Searches until all topics are read, even while the tab is hidden. Does nothing if `input` is null. */
export function useAllTopicsRun(input: InputOf<'trace.follow'> | null): AllTopicsRun {
  const [results, setResults] = useState(noSearchResults)
  const [stoppedInput, setStoppedInput] = useState<InputOf<'trace.follow'> | null>(null)
  // Each submitted search has a new input object, so a later search is not stopped, even if its query is the same.
  const isStopped = input !== null && stoppedInput === input
  const clearResultsOnStart = () => setResults(noSearchResults)
  const { failure, isEnded } = useStream(
    'trace.follow',
    isStopped ? null : input,
    item => setResults(previous => applySearchItem(previous, item)),
    clearResultsOnStart,
    { whileHidden: true },
  )
  const findPhase = (): AllTopicsRun['phase'] => {
    if (input === null) return 'idle'
    if (isStopped) return 'stopped'
    return isEnded ? 'done' : 'reading'
  }
  return { results, phase: findPhase(), failure, stop: () => setStoppedInput(input) }
}

/** Says how many topics and records have been read. */
export function describeAllTopicsRun({ results, phase }: AllTopicsRun): string {
  const records = countRecordsRead(results)
  if (phase === 'done') return texts.done(results.topicsRead, records)
  const reading = texts.reading(results.topicsRead, results.topics ?? 0, records)
  return phase === 'stopped' ? `${texts.stopped} ${reading}` : reading
}
