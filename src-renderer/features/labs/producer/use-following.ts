import { create } from 'zustand'
import type { FollowedRecord } from '../../../../src-main/contract/views/lab-producer.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { texts } from './texts.ts'
import type { StageName } from './scene-layout.ts'

/** Describes what happens to a record at one stage. */
export interface FollowStep {
  readonly stage: StageName
  readonly title: string
  readonly text: string
  /** How the record is represented at this stage. */
  readonly representation: string
  /** Null while the record is still at this stage, and undefined for the first stage. */
  readonly tookMs: number | null | undefined
}

const words = texts.steps

/** Lists the stages that the record has reached, in order. */
export function listFollowSteps(record: FollowedRecord): readonly FollowStep[] {
  const { intercepted, serialized, placed, collected, sent, acknowledged } = record
  const between = (from: { readonly atMs: number } | null, to: { readonly atMs: number } | null) =>
    from === null || to === null ? null : to.atMs - from.atMs
  const steps: FollowStep[] = [{ stage: 'program', ...words.program(record), tookMs: undefined }]
  if (intercepted !== null) steps.push({ stage: 'interceptor', ...words.interceptor(intercepted), tookMs: intercepted.atMs })
  if (serialized !== null) {
    steps.push({ stage: 'serializer', ...words.serializer(serialized), tookMs: between(intercepted, serialized) })
  }
  if (placed !== null) {
    steps.push({ stage: 'partitioner', ...words.partitioner(placed, record.key), tookMs: between(serialized, placed) })
    steps.push({ stage: 'accumulator', ...words.accumulator(placed.partition, collected), tookMs: between(placed, collected) })
  }
  if (sent !== null) {
    steps.push({ stage: 'sender', ...words.sender(sent, collected), tookMs: between(collected, sent) })
    const failure = record.failure ?? undefined
    steps.push({ stage: 'broker', ...words.broker(sent.brokerId, acknowledged, failure), tookMs: between(sent, acknowledged) })
  }
  return steps
}

export interface RecordFollowing {
  readonly isOpen: boolean
  readonly record: FollowedRecord | undefined
  /** The index of the visible step. */
  readonly step: number
}

const notFollowing: RecordFollowing = { isOpen: false, record: undefined, step: 0 }
export const useRecordFollowing = create<RecordFollowing>(() => notFollowing)

let current = new AbortController()

export function stopFollowing(): void {
  current.abort()
  useRecordFollowing.setState(notFollowing)
}

/** Does nothing if the record has not reached this step yet. */
export function showStep(step: number): void {
  const { record } = useRecordFollowing.getState()
  if (record !== undefined && step >= 0 && step < listFollowSteps(record).length) useRecordFollowing.setState({ step })
}

/** Sends a record and shows its first step. Further steps appear as the record reaches them. */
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
