import { expect, it } from 'vitest'
import { type ScanRequest, type ScanState, startedScan } from '../../../../src-renderer/features/messages/scan/scan-state.ts'
import { isSearchComplete } from '../../../../src-renderer/features/messages/transfer/chosen-rows.ts'

it('calls a search complete only if no offsets remain', () => {
  const request = { filter: { kind: 'query', text: 'a' } } as ScanRequest
  const ended: ScanState = { ...startedScan, phase: { kind: 'ended', reason: 'hits-reached', message: null } }
  const isComplete = (remaining: ScanState['remaining']) => isSearchComplete({ request, state: { ...ended, remaining } })
  expect([[], [{ partition: 0, fromOffset: 0, toOffset: 1 }], null].map(isComplete)).toEqual([true, false, false])
})
