import type { KeysProgress, KeyState } from '../../../../src-main/contract/views/keys.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatCount, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import { ProgressBar } from '../../../widgets/display/progress-bar.tsx'
import styles from './keys.module.css'
import { texts } from './texts.ts'
import type { KeyList } from './use-key-rows.ts'

const words = texts.progress
const knownAfterMs = 2_000

interface KeyStatesProps {
  readonly list: KeyList | null
  readonly isCompared: boolean
  /** Older records were removed, so a key without an earlier value is not necessarily new. */
  readonly mayLackEarlierValues: boolean
  readonly states: readonly KeyState[]
  readonly onStates: (states: readonly KeyState[]) => void
}

const plainStates: readonly KeyState[] = ['present', 'deleted']
const comparedStates: readonly KeyState[] = ['changed', 'added', 'removed', 'present', 'deleted']

export const comparedNames = (mayLackEarlierValues: boolean): Readonly<Record<KeyState, string>> =>
  mayLackEarlierValues ? { ...texts.states.compared, added: texts.states.written } : texts.states.compared

/** Toggle buttons that filter the list by state, each with its number of keys. */
export function KeyStates({ list, isCompared, mayLackEarlierValues, states, onStates }: KeyStatesProps) {
  const names = isCompared ? comparedNames(mayLackEarlierValues) : texts.states.plain
  const toggle = (state: KeyState) => {
    const next = states.includes(state) ? states.filter(one => one !== state) : [...states, state]
    if (next.length > 0) onStates(next)
  }
  // Keys that were already deleted at the earlier moment are rare, and their button is the longest.
  const isSilent = (state: KeyState) => state === 'deleted' && !states.includes(state) && (list?.counts.deleted ?? 0) === 0
  return (
    <div className={styles.states} role="group" aria-label={texts.states.name}>
      {(isCompared ? comparedStates.filter(state => !isSilent(state)) : plainStates).map(state => (
        <Button
          key={state}
          tone="quiet"
          isPressed={states.includes(state)}
          title={state === 'added' && mayLackEarlierValues ? texts.states.writtenHint : texts.states.hints[state]}
          onClick={() => toggle(state)}
        >
          {names[state]} <span className="faint">{formatCount(list?.counts[state])}</span>
        </Button>
      ))}
    </div>
  )
}

/** Estimates the remaining time. Null until there is enough progress to extrapolate from. */
function leftText({ offsetsDone, offsetsTotal, tookMs }: KeysProgress): string | null {
  if (offsetsDone === 0 || tookMs < knownAfterMs) return null
  const leftMs = (tookMs * (offsetsTotal - offsetsDone)) / offsetsDone
  return formatDuration(Math.ceil(leftMs / 1_000) * 1_000)
}

interface ProgressProps {
  readonly progress: KeysProgress
  /** Whether the table shows the current state. Only then is the time of reading shown. */
  readonly isNow: boolean
  readonly isSorting: boolean
}

/** Shows the progress of reading the topic. */
export function Progress({ progress, isNow, isSorting }: ProgressProps) {
  const zone = useTimeZone()
  const { isDone, records, keys, tookMs, asOfMs } = progress
  if (isDone)
    return (
      <span role="status">
        {isNow && `${words.asOf(formatTime(asOfMs, zone, 'time').slice(0, 8))} · `}
        {words.done(records, formatDuration(tookMs))}
        {isSorting && ` · ${words.sorting}`}
        {progress.offsetsDeleted > 0 && <span title={words.deletedHint}> · {words.deleted}</span>}
      </span>
    )
  return <span role="status">{words.running(records, keys, leftText(progress))}</span>
}

/** Replaces the `Read again` button while the topic is being read. */
export function CancelReading({ progress, onCancel }: { readonly progress: KeysProgress; readonly onCancel: () => void }) {
  const share = progress.offsetsTotal === 0 ? 1 : progress.offsetsDone / progress.offsetsTotal
  return (
    <>
      <ProgressBar name={words.name} share={share} className={styles.progress} />
      <Button onClick={onCancel}>{words.cancel}</Button>
    </>
  )
}
