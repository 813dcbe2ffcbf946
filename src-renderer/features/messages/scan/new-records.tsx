// Tells the user that a search is no longer current.
import { useContext } from 'react'
import type { NewRecords } from '../../../../src-main/contract/views/search.ts'
import { type CallState, useCall } from '../../../bridge/use-call.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { OpenEndContext } from '../live/use-live.ts'
import { extendScan, startScan } from './scan-runs.ts'
import { findExtensionStart, rowsKeptMax } from './scan-state.ts'
import { texts as messageTexts } from '../texts.ts'
import { texts } from './texts.ts'
import type { ScanResult } from './use-search.ts'
import { plural } from '../../../../src-main/shared/text/numbers.ts'

const words = texts.newRecords
const refreshMs = 5_000
/** Each poll of a topic set looks up all its partitions. */
const refreshMsPerPartition = 20

/** While Live is on, there is nothing new to offer. */
function useNewRecords(scan: ScanResult): CallState<NewRecords> {
  const { request } = scan
  const { connection, partitions, isolation, start, untilMs } = request
  const after = useContext(OpenEndContext)?.isLive === true ? null : findExtensionStart(scan)
  const range = after && { connection, isolation, start, untilMs, after }
  const input =
    'topics' in request ? { topics: request.topics } : { topic: request.topic, partitions: partitions && [...partitions] }
  const setRefreshMs = Math.max(refreshMs, (after?.offsets.length ?? 0) * refreshMsPerPartition)
  const isSet = 'topics' in request
  return useCall(isSet ? 'topicSet.countNew' : 'records.countNew', range && { ...range, ...input }, {
    refreshMs: isSet ? setRefreshMs : refreshMs,
  })
}

export function NewRecordsButton({ scan }: { readonly scan: ScanResult }) {
  const { data, failure } = useNewRecords(scan)
  const openEnd = useContext(OpenEndContext)
  if (openEnd?.isLive === true) return null
  if (failure !== undefined)
    return (
      <span className="cut" title={failure.message}>
        {words.unknown}
      </span>
    )
  if (data?.isLogReplaced === true)
    return (
      <Button title={words.replacedHint} onClick={() => startScan(scan.handle, scan.request)}>
        {words.replaced}
      </Button>
    )
  if (data === undefined || data.inRange === 0) return null
  // The count would include the records that Live has listed.
  if (openEnd !== null) return <Button onClick={openEnd.readAgain}>{messageTexts.toolbar.refresh}</Button>
  if (scan.request.filter !== null) return <ExtendButton scan={scan} label={words.search(data.inRange)} />
  // One page of the newest records might not reach back to the loaded ones.
  const load = () => (scan.isNewestFirst ? startScan(scan.handle, scan.request) : extendScan(scan.handle))
  return <Button onClick={load}>Show up to {plural(data.inRange, 'new record')}</Button>
}

/** Only reading can tell whether a record after the end of a time range belongs to it. That is rare, so this is among the details. */
export function LateRecordsButton({ scan }: { readonly scan: ScanResult }) {
  const { data } = useNewRecords(scan)
  return data?.inRange === 0 && data.afterRange > 0 && <ExtendButton scan={scan} label={words.searchLate} />
}

const ExtendButton = ({ scan, label }: { readonly scan: ScanResult; readonly label: string }) => (
  <Button
    title={words.searchHint}
    disabledReason={scan.rows.length >= rowsKeptMax ? texts.scanState.limit(rowsKeptMax) : undefined}
    onClick={() => extendScan(scan.handle)}
  >
    {label}
  </Button>
)
