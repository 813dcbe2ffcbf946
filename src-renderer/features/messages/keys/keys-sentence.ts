// Builds the summary above the Keys view, which shows the latest value of each key, or how the keys have changed since an earlier time.
import type { KeysProgress, KeyState } from '../../../../src-main/contract/views/keys.ts'
import { texts } from './texts.ts'

const words = texts.sentence

/** `present` and `deleted` (by a tombstone) count the unchanged keys in a comparison, and all keys otherwise. */
export type KeyCounts = Readonly<Record<KeyState, number>>

/** What may have removed the values that keys had at an earlier moment. */
export type RemovalCause = 'compaction' | 'retention'

/**
 * Returns null if nothing seems to have been removed. Gaps in the offsets count as compaction only if the topic may be compacted, because
 * transactions leave gaps too. `cleanupPolicy` is null if it is unknown.
 */
export function detectRemoval(progress: KeysProgress, cleanupPolicy: string | null): RemovalCause | null {
  const hasGaps = progress.isDone && progress.records < progress.offsetsTotal
  const mayBeCompacted = cleanupPolicy?.includes('compact') !== false
  if (hasGaps && mayBeCompacted) return 'compaction'
  return progress.offsetsDeleted > 0 ? 'retention' : null
}

interface Sentence {
  readonly main: string
  readonly rest: string
}

/** For example, "120 keys, 3 tombstones." */
export const stateSentence = ({ present, deleted }: KeyCounts, isNow: boolean): Sentence => ({
  main: words.state(present, deleted, isNow),
  rest: '',
})

/**
 * For example, "5 of 120 keys changed. 2 are new." If older records were removed, an `added` key may have had an earlier value after all.
 * It is then only reported as written, and counts as neither new nor changed.
 */
export function changeSentence({ present, added, changed, removed }: KeyCounts, removal: RemovalCause | null): Sentence {
  const totalKeys = present + added + changed + removed
  const possiblyNew = removal === null ? 0 : added
  const certainlyNew = added - possiblyNew
  const differingKeys = certainlyNew + changed + removed
  if (differingKeys > 0) {
    const rest = [words.cameAndWent(certainlyNew, removed), possiblyNew > 0 ? words.moreWritten(possiblyNew) : '']
    return { main: words.changed(differingKeys, totalKeys), rest: rest.filter(Boolean).join(' ') }
  }
  if (removal === null || possiblyNew === 0) return { main: words.unchanged, rest: '' }
  return { main: words.written(possiblyNew, totalKeys), rest: words.earlierValues[removal] }
}
