// Loads the data of the Dead letters view. It scans one page of the topic, loads the history of earlier replays, and groups the
// records by cause.
import { useEffect, useMemo, useState } from 'react'
import type { DeadLetterChunk, DeadLetterScanEnd } from '../../../src-main/contract/views/dead-letters.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { useDecoderChoices } from '../../common/decoders/decoder-choice.ts'
import { useNarrowingQuery } from '../../common/query-box/narrowing-query.tsx'
import { groupByCause, indexReplays, narrowGroups } from './cause-groups.ts'
import { useReplayRun } from './replay-runs.ts'

/** The offsets before which a page ends, or null for the page with the newest records. */
type PageEnd = DeadLetterScanEnd['older'] | null

const emptyChunk: DeadLetterChunk = { causes: [], letters: [], offsetsDone: 0, offsetsTotal: 0 }

const appendChunk = (earlierChunks: DeadLetterChunk, chunk: DeadLetterChunk): DeadLetterChunk => ({
  ...chunk,
  causes: [...earlierChunks.causes, ...chunk.causes],
  letters: [...earlierChunks.letters, ...chunk.letters],
})

/** `scan` has the records that have arrived so far, and gets an `end` once the page is complete. */
export function useDeadLetters(connection: string, topic: string) {
  const [scan, setScan] = useState(emptyChunk)
  const [request, setRequest] = useState<{ readonly before: PageEnd; readonly round: number }>({
    before: null,
    round: 0,
  })
  const [{ key: keyDecoder, value: valueDecoder }] = useDecoderChoices(connection, topic)
  // A submitted query filters the scan (`query.filter`). Text typed after it only narrows the loaded records (`query.narrowing`).
  const query = useNarrowingQuery()
  // The main process ignores `round`. It only changes the input, which reopens the stream.
  const input = { connection, topic, keyDecoder, valueDecoder, filter: query.filter, ...request }
  const onChunk = (chunk: DeadLetterChunk) => setScan(earlierChunks => appendChunk(earlierChunks, chunk))
  const { failure } = useStream('deadLetters.read', input, onChunk, () => setScan(emptyChunk), { whileHidden: true })

  // A replay sends dead-letter records back for processing. `replayRun` is undefined while no replay is running.
  const replayRun = useReplayRun(connection, topic)
  const replayHistory = useCall('deadLetters.sent', { connection, topic })
  const { reload } = replayHistory
  // The history is loaded again after each replay, and with each page.
  useEffect(() => {
    if (replayRun === undefined) void reload()
  }, [replayRun, request, reload])
  const replaysById = useMemo(() => indexReplays(replayHistory.data ?? []), [replayHistory.data])
  const allCauses = useMemo(() => groupByCause(scan.causes, scan.letters, replaysById), [scan, replaysById])
  const { text, caseSensitive } = query.narrowing
  const matchingCauses = useMemo(
    () => narrowGroups(allCauses, { text, caseSensitive }, replaysById),
    [allCauses, text, caseSensitive, replaysById],
  )
  const loadPage = (before: PageEnd) => setRequest({ before, round: request.round + 1 })
  return {
    scan,
    allCauses,
    matchingCauses,
    failure,
    replaysById,
    replayHistory,
    replayRun,
    loadPage,
    pageBefore: request.before,
    query,
  }
}

export type DeadLetterListing = ReturnType<typeof useDeadLetters>
