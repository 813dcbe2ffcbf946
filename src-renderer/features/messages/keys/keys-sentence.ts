import type { KeysProgress, KeyState } from '../../../../src-main/contract/views/keys.ts'
import { texts } from './texts.ts'

const words = texts.sentence

export type KeyCounts = Readonly<Record<KeyState, number>>

/** What may have removed the values that keys had at an earlier moment. */
export type RemovalCause = 'compaction' | 'retention'

/** `cleanupPolicy` is null if it is not known. Transactions leave offsets without a record too, but only compaction removes values. */
export function detectRemoval(progress: KeysProgress, cleanupPolicy: string | null): RemovalCause | null {
  const hasGaps = progress.isDone && progress.records < progress.offsetsTotal
  if (hasGaps && cleanupPolicy?.includes('compact') !== false) return 'compaction'
  return progress.offsetsDeleted > 0 ? 'retention' : null
}

interface Sentence {
  readonly main: string
  readonly rest: string
}

export const stateSentence = ({ present, deleted }: KeyCounts, isNow: boolean): Sentence => ({
  main: words.state(present, deleted, isNow),
  rest: '',
})

/** If older records were removed, a key without an earlier value counts as neither new nor changed. */
export function changeSentence({ present, added, changed, removed }: KeyCounts, removal: RemovalCause | null): Sentence {
  const keys = present + added + changed + removed
  const unknown = removal === null ? 0 : added
  const differing = added - unknown + changed + removed
  if (differing > 0) {
    const rest = [words.cameAndWent(added - unknown, removed), unknown > 0 ? words.moreWritten(unknown) : '']
    return { main: words.changed(differing, keys), rest: rest.filter(Boolean).join(' ') }
  }
  if (removal === null || unknown === 0) return { main: words.unchanged, rest: '' }
  return { main: words.written(unknown, keys), rest: words.earlierValues[removal] }
}
