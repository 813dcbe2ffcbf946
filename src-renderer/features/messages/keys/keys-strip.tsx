// The controls and the progress line of the Keys view, which reads a whole topic to list the latest record of each key.
// The view shows either one point in time, at which a key is present or deleted, or how the keys changed since an earlier point.
import type { KeysProgress, KeyState } from '../../../../src-main/contract/views/keys.ts'
import { estimateRemainingMs, usePace } from '../../../common/remaining-time.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatCount, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import { ProgressBar } from '../../../widgets/display/progress-bar.tsx'
import styles from './keys.module.css'
import { texts } from './texts.ts'
import type { KeyList } from './use-key-rows.ts'

const progressTexts = texts.progress

interface KeyStatesProps {
  readonly list: KeyList | null
  /** Whether the view compares two points in time. */
  readonly isCompared: boolean
  /** Older records were removed, so a key without an earlier value is not necessarily new. */
  readonly mayLackEarlierValues: boolean
  /** The states whose keys are listed. At least one is always selected. */
  readonly states: readonly KeyState[]
  readonly onStates: (states: readonly KeyState[]) => void
}

const plainStates: readonly KeyState[] = ['present', 'deleted']
/** In a comparison, `removed` means deleted since the earlier time, `deleted` means already deleted then, and `present` unchanged. */
const comparedStates: readonly KeyState[] = ['changed', 'added', 'removed', 'present', 'deleted']

/** Returns the labels of the states in a comparison. An added key is labelled "Written" instead of "New" if it may not be new. */
export const comparedNames = (mayLackEarlierValues: boolean): Readonly<Record<KeyState, string>> =>
  mayLackEarlierValues ? { ...texts.states.compared, added: texts.states.written } : texts.states.compared

/** Toggle buttons that filter the list by state, each with its number of keys. */
export function KeyStates({ list, isCompared, mayLackEarlierValues, states, onStates }: KeyStatesProps) {
  const names = isCompared ? comparedNames(mayLackEarlierValues) : texts.states.plain
  const toggle = (state: KeyState) => {
    const next = states.includes(state) ? states.filter(one => one !== state) : [...states, state]
    if (next.length > 0) onStates(next)
  }
  // To save space, a comparison hides the rarely needed `deleted` button unless it is selected or has keys.
  const isHidden = (state: KeyState) => state === 'deleted' && !states.includes(state) && (list?.counts.deleted ?? 0) === 0
  return (
    <div className={styles.states} role="group" aria-label={texts.states.name}>
      {(isCompared ? comparedStates.filter(state => !isHidden(state)) : plainStates).map(state => (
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

interface ProgressProps {
  readonly progress: KeysProgress
  /** Whether the table shows the topic's current keys, not those at a past time. Only then does the line say when they were read. */
  readonly isNow: boolean
  readonly isSorting: boolean
}

/** Shows the progress of reading the topic. */
export function Progress({ progress, isNow, isSorting }: ProgressProps) {
  const zone = useTimeZone()
  const { isDone, records, keys, asOfMs, offsetsDone, offsetsTotal, tookMs } = progress
  const remainingMs = estimateRemainingMs(usePace({ done: offsetsDone, tookMs }), offsetsTotal - offsetsDone)
  if (isDone)
    return (
      <span role="status">
        {isNow && `${progressTexts.asOf(formatTime(asOfMs, zone, 'time').slice(0, 'hh:mm:ss'.length))} · `}
        {progressTexts.done(records)}
        {isSorting && ` · ${progressTexts.sorting}`}
        {progress.offsetsDeleted > 0 && <span title={progressTexts.deletedHint}> · {progressTexts.deleted}</span>}
      </span>
    )
  return (
    <span role="status">{progressTexts.running(records, keys, remainingMs === null ? null : formatDuration(remainingMs))}</span>
  )
}

/** Replaces the `Read again` button while the topic is being read. */
export function CancelReading({ progress, onCancel }: { readonly progress: KeysProgress; readonly onCancel: () => void }) {
  const share = progress.offsetsTotal === 0 ? 1 : progress.offsetsDone / progress.offsetsTotal
  return (
    <>
      <ProgressBar name={progressTexts.name} share={share} className={styles.progress} />
      <Button onClick={onCancel}>{progressTexts.cancel}</Button>
    </>
  )
}
