import { toSentence } from '../../../../src-main/contract/coverage.ts'
import { describeLateRecords, describePartialTopics } from '../../../../src-main/shared/plan-gaps.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Banner } from '../../../widgets/display/states.tsx'
import { widenScan } from '../scan/scan-runs.ts'
import { rowsKeptMax } from '../scan/scan-state.ts'
import { texts } from '../scan/texts.ts'
import type { ScanResult } from '../scan/use-search.ts'

/** Says what the plan of a scan has left out, and offers to search it. */
export function PlanNotes({ scan: { state, handle, isRunning, rows } }: { readonly scan: ScanResult }) {
  const { partial = null, late = null } = state.plan ?? {}
  if (isRunning || (partial === null && late === null)) return null
  const disabledReason = rows.length >= rowsKeptMax ? texts.scanState.limit(rowsKeptMax) : undefined
  const action = (
    <Button disabledReason={disabledReason} onClick={() => widenScan(handle, partial === null ? 'log' : 'range')}>
      {partial === null ? texts.newRecords.searchLate : texts.scanState.rest}
    </Button>
  )
  const sentences = [partial && toSentence(describePartialTopics(partial)), late && toSentence(describeLateRecords(late))]
  return (
    <Banner tone="info" actions={action}>
      {sentences.filter(Boolean).join(' ')}
    </Banner>
  )
}
