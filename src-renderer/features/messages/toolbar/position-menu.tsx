import { Popover } from 'radix-ui'
import { memo, useState } from 'react'
import { ChevronDown, RotateCw } from 'lucide-react'
import { setPreferences, usePreferences } from '../../../preferences/preferences.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { useNow } from '../../../widgets/display/states.tsx'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { TimeZoneSelect } from '../../../widgets/controls/time-zone-select.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { OffsetField } from './offset-field.tsx'
import { findRelativeTimes } from './relative-times.ts'
import { choiceOfTimes, positionText, type StartChoice } from './start-choice.ts'
import { TimeInput } from './time-field.tsx'
import { texts } from '../texts.ts'
import styles from './toolbar.module.css'

const words = texts.toolbar

interface PositionProps {
  readonly choice: StartChoice
  /** Reads again, even if the choice is the same. */
  readonly onChoose: (choice: StartChoice) => void
}

interface PositionMenuProps extends PositionProps {
  readonly sorting: Sorting | null
  readonly onSort: (sorting: null) => void
}

const presets = ['newest', 'oldest', 'last-15m', 'last-1h', 'last-1d'] as const

/** Where reading and searching start. Memoized, because rows change often. */
export const PositionMenu = memo(function PositionMenu({ choice, onChoose, sorting, onSort }: PositionMenuProps) {
  const [isOpen, setOpen] = useState(false)
  const position = positionText(choice, useTimeZone(), useNow(60_000))
  const reordered = findReorderedText(choice, sorting)
  const text = reordered ?? position
  const choose = (next: StartChoice) => {
    setOpen(false)
    onChoose(next)
  }
  const choosePreset = (kind: (typeof presets)[number]) => {
    if (impliesOrder(kind)) onSort(null)
    choose({ ...choice, kind })
  }
  return (
    <Popover.Root open={isOpen} onOpenChange={setOpen}>
      <Popover.Trigger asChild>
        <Button className={styles.position} aria-label={`${words.start}: ${text}`} title={text}>
          <span className="cut">{text}</span>
          <ChevronDown aria-hidden className="faint" />
        </Button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content className={styles.menu} sideOffset={4} align="start" collisionPadding={8} aria-label={words.start}>
          <div className={styles.presets}>
            {presets.map(kind => (
              <Button key={kind} isPressed={choice.kind === kind && reordered === undefined} onClick={() => choosePreset(kind)}>
                {words.starts[kind]}
              </Button>
            ))}
            <Button tone="quiet" onClick={() => choose(choice)}>
              <RotateCw aria-hidden /> {words.refresh}
            </Button>
          </div>
          <Times choice={choice} onChoose={choose} />
          <div className={styles.fields}>
            <span className={styles.label}>{words.offset}</span>
            <OffsetField
              offset={choice.kind === 'offset' ? choice.offset : null}
              onApply={offset => choose({ ...choice, kind: 'offset', offset })}
            />
          </div>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
})

const impliesOrder = (kind: StartChoice['kind']) => kind === 'newest' || kind === 'oldest'

/** Replaces `Newest first` or `Oldest first` while the rows are in another order. */
function findReorderedText({ kind }: StartChoice, sorting: Sorting | null): string | undefined {
  if (sorting === null || !impliesOrder(kind)) return undefined
  return sorting.column === 'time' && sorting.descending === (kind === 'newest') ? undefined : words.reordered[kind]
}

/** The fields for a start time and an end time. Either may be empty, and both are applied together. */
function Times({ choice, onChoose }: PositionProps) {
  const zone = useTimeZone()
  const chosenZone = usePreferences(state => state.preferences.timeZone)
  const [typed, setTyped] = useState<{ readonly from?: string; readonly until?: string }>({})
  const [problem, setProblem] = useState<string | null>(null)
  const formatIfUsed = (ms: number | null, isUsed: boolean) => (isUsed && ms !== null ? formatTime(ms, zone) : '')
  const times = {
    from: formatIfUsed(choice.timestampMs, choice.kind === 'time' || choice.kind === 'between'),
    until: formatIfUsed(choice.untilMs, choice.kind === 'between'),
    ...typed,
  }
  const apply = (next: typeof times) => {
    const result = choiceOfTimes(next, zone, Date.now())
    setTyped(next)
    if ('problem' in result) setProblem(result.problem)
    else onChoose({ ...choice, ...result, typedTimes: findRelativeTimes(next, result) })
  }
  return (
    <>
      {(['from', 'until'] as const).map(end => (
        <div key={end} className={styles.fields}>
          <span className={styles.label}>{words[end]}</span>
          <TimeInput
            label={words[end]}
            text={times[end]}
            explains={times[end] !== ''}
            from={end === 'until' ? times.from : undefined}
            onText={text => {
              setProblem(null)
              setTyped({ ...typed, [end]: text })
            }}
            onApply={text => apply({ ...times, [end]: text })}
          />
        </div>
      ))}
      <div className={styles.fields}>
        <span className={styles.label}>{words.zone}</span>
        <TimeZoneSelect value={chosenZone} onChange={timeZone => setPreferences({ timeZone })} className={styles.zone} />
        <Button tone="primary" onClick={() => apply(times)}>
          {words.show}
        </Button>
        {problem !== null && (
          <span className={`${styles.understood} bad`} role="alert">
            {problem}
          </span>
        )}
      </div>
    </>
  )
}
