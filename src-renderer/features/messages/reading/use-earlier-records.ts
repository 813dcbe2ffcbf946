// The records before the start of a result. They have a session of their own, so that nothing which counts, sorts or copies the result's
// rows can come across them.
import * as z from 'zod/mini'
import { openStartMs } from '../../../common/time/range-text.ts'
import { savedField, useTabState } from '../../../tab-state/tab-state.ts'
import type { ListState } from './list-state.ts'
import { isSeek, type ReadContext } from './read-context.ts'
import { rowsHeldMax } from './row-window.ts'
import { pageRows, type SessionOptions } from './session-pages.ts'
import { type Pager, useSession } from './use-session.ts'

/** The `chosenAtMs` of the list for which the user has requested them. */
const requestedField = savedField('messages.earlier', z.nullable(z.number()), null, { scope: 'visit' })

export interface EarlierRecords {
  /** Null until they are requested. */
  readonly pager: Pager | null
  readonly show: () => void
  /** Shows them in the list that was chosen at this time. */
  readonly showIn: (chosenAtMs: number) => void
  /** Another page would drop the rows next to the result. */
  readonly isFull: boolean
}

/** Returns null if nothing can precede the list. A link to a record shows its surroundings at once. */
export function useEarlierRecords(
  context: ReadContext | null,
  options: Omit<SessionOptions, 'side'>,
  { choice, chosenAtMs }: ListState,
): EarlierRecords | null {
  const [requestedFor, setRequestedFor] = useTabState(requestedField)
  const hasOnlyEndTime = context?.start.kind === 'time' && context.start.timestampMs === openStartMs
  const isOffered = context !== null && isSeek(context.start) && !hasOnlyEndTime
  const isShown = isOffered && (choice.kind === 'record' || requestedFor === chosenAtMs)
  const pager = useSession(isShown ? context : null, { ...options, side: 'before-start' }, chosenAtMs, null)
  if (!isOffered) return null
  const isFull = pager.window.rows.length + pageRows > rowsHeldMax
  return { pager: isShown ? pager : null, show: () => setRequestedFor(chosenAtMs), showIn: setRequestedFor, isFull }
}
