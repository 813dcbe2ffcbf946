import { create } from 'zustand'
import type { FollowedRecord } from '../../../../src-main/contract/views/lab-producer.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { toast } from '../../../widgets/toasts.ts'
import { stepsOf } from './follow-steps.ts'
import { texts } from './texts.ts'

export interface RecordFollowing {
  readonly isOpen: boolean
  readonly record: FollowedRecord | undefined
  /** The index of the step that is shown. */
  readonly step: number
}

const notFollowing: RecordFollowing = { isOpen: false, record: undefined, step: 0 }
export const useRecordFollowing = create<RecordFollowing>(() => notFollowing)

let current = new AbortController()

export function stopFollowing(): void {
  current.abort()
  useRecordFollowing.setState(notFollowing)
}

/** Does nothing if the record has not reached this step. */
export function showStep(step: number): void {
  const { record } = useRecordFollowing.getState()
  if (record !== undefined && step >= 0 && step < stepsOf(record).length) useRecordFollowing.setState({ step })
}

/** Sends a record and shows its first step. The other steps appear when the record reaches them. */
export async function followRecord(): Promise<void> {
  current.abort()
  const own = new AbortController()
  current = own
  useRecordFollowing.setState({ step: 0 })
  try {
    for await (const record of bridge.stream('labs.followRecord', {}, own.signal)) {
      if (own.signal.aborted) return
      useRecordFollowing.setState({ isOpen: true, record })
    }
  } catch (error) {
    if (!own.signal.aborted) toast({ level: 'error', title: texts.notFollowed, detail: failureOf(error).message })
  }
}
