import { Popover } from 'radix-ui'
import { memo, useState } from 'react'
import { ChevronDown, RotateCw } from 'lucide-react'
import { offsetText } from '../../../../src-main/shared/text/offset-text.ts'
import { minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import { RangeFields } from '../../../common/time/range-fields.tsx'
import { toTypedTimes, type TypedTimes } from '../../../common/time/range-text.ts'
import { positionName } from '../../../common/topics/partition-name.ts'
import { toInspectorRoute } from '../../../navigation/record-route.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { useNow } from '../../../widgets/display/states.tsx'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { OffsetInput } from './offset-field.tsx'
import { findRelativeTimes } from './relative-times.ts'
import { parseTimeRange, positionText, type StartChoice } from './start-choice.ts'
import { type OffsetSource, useTypedOffset } from './use-typed-offset.ts'
import { texts } from '../texts.ts'
import menuStyles from '../../../common/time/time.module.css'
import styles from './toolbar.module.css'

const words = texts.toolbar

interface PositionProps {
  readonly choice: StartChoice
  /** Reads the topic from the chosen position, even if the choice has not changed. */
  readonly onChoose: (choice: StartChoice) => void
}

interface PositionMenuProps extends PositionProps {
  /** Undefined for several topics, which cannot start at an offset. */
  readonly offsetSource: OffsetSource | undefined
  readonly sorting: Sorting | null
  /** Called with null to return to the default order. */
  readonly onSort: (sorting: null) => void
}

const presets = ['newest', 'oldest', 'last-15m', 'last-1h', 'last-1d'] as const

/** The menu that chooses where reading and searching start. It is memoized, because its parent renders whenever rows change. */
export const PositionMenu = memo(function PositionMenu({ choice, onChoose, sorting, onSort, offsetSource }: PositionMenuProps) {
  const [isOpen, setOpen] = useState(false)
  const startText = positionText(choice, useTimeZone(), useNow(minuteMs))
  const reorderedText = findReorderedText(choice, sorting)
  const buttonText = reorderedText ?? startText
  const choose = (next: StartChoice) => {
    setOpen(false)
    onChoose(next)
  }
  const choosePreset = (kind: (typeof presets)[number]) => {
    // `Newest first` and `Oldest first` promise an order, so they reset the user's sorting.
    if (impliesOrder(kind)) onSort(null)
    choose({ ...choice, kind })
  }
  return (
    <Popover.Root open={isOpen} onOpenChange={setOpen}>
      <Popover.Trigger asChild>
        <Button className={styles.position} aria-label={`${words.start}: ${buttonText}`} title={buttonText}>
          <span className="cut">{buttonText}</span>
          <ChevronDown aria-hidden className="faint" />
        </Button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content className={menuStyles.menu} sideOffset={4} align="start" collisionPadding={8} aria-label={words.start}>
          <div className={menuStyles.presets}>
            {presets.map(kind => (
              <Button
                key={kind}
                isPressed={choice.kind === kind && reorderedText === undefined}
                onClick={() => choosePreset(kind)}
              >
                {words.starts[kind]}
              </Button>
            ))}
            <Button tone="quiet" className={styles.refresh} onClick={() => choose(choice)}>
              <RotateCw aria-hidden /> {words.refresh}
            </Button>
          </div>
          <StartFields choice={choice} onChoose={choose} onClose={() => setOpen(false)} offsetSource={offsetSource} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
})

const impliesOrder = (kind: StartChoice['kind']) => kind === 'newest' || kind === 'oldest'

/** `Newest first` would be wrong while the rows are sorted differently, so the button then says `Newest records`. Likewise for oldest. */
function findReorderedText({ kind }: StartChoice, sorting: Sorting | null): string | undefined {
  if (sorting === null || !impliesOrder(kind)) return undefined
  const isImpliedOrder = sorting.column === 'time' && sorting.descending === (kind === 'newest')
  return isImpliedOrder ? undefined : words.reordered[kind]
}

interface StartFieldsProps extends PositionProps, Pick<PositionMenuProps, 'offsetSource'> {
  readonly onClose: () => void
}

/** The times and the offset are one form. What the user has typed replaces what was filled in, but they cannot both be typed. */
function StartFields({ choice, onChoose, onClose, offsetSource }: StartFieldsProps) {
  const zone = useTimeZone()
  const currentTimes = formatChosenTimes(choice, zone)
  const currentOffset = choice.kind === 'offset' ? offsetText(choice.offset) : ''
  const [typedOffset, setTypedOffset] = useState(currentOffset)
  const offset = useTypedOffset(offsetSource, typedOffset)
  const apply = (times: TypedTimes) => {
    const hasTypedTime = (['from', 'until'] as const).some(it => times[it].trim() !== '' && times[it] !== currentTimes[it])
    if (offset !== undefined && !hasTypedTime) {
      if ('problem' in offset) return words.badOffset
      if ('choice' in offset) onChoose({ ...choice, kind: 'offset', offset: offset.choice })
      else if (offsetSource !== undefined) {
        onClose()
        openPage(toInspectorRoute(offsetSource.connection, offset.record))
      }
      return null
    }
    if (offset !== undefined && typedOffset !== currentOffset) return words.timeOrOffset
    const result = parseTimeRange(times, zone, Date.now())
    if ('problem' in result) return result.problem
    // Relative times such as `-6h` are also kept as they were typed, so that a saved view can store them that way.
    onChoose({ ...choice, ...result, typedTimes: findRelativeTimes(times, result) })
    return null
  }
  const renderOffset = (submit: () => void) => (
    <>
      <span className={menuStyles.label}>{words.offset}</span>
      <OffsetInput
        help={words.startOffsetHelp}
        text={typedOffset}
        problem={offset && 'problem' in offset ? offset.problem : undefined}
        onText={setTypedOffset}
        onEnter={submit}
      />
      {offset !== undefined && 'record' in offset && (
        <span className={menuStyles.understood} role="status">
          {words.opensRecord(positionName(offset.record))}
        </span>
      )}
    </>
  )
  return <RangeFields current={currentTimes} onApply={apply} renderMore={offsetSource && renderOffset} />
}

/** A choice such as `newest` still holds the times of an earlier choice. They are only shown if the current kind uses them. */
function formatChosenTimes({ kind, timestampMs, untilMs }: StartChoice, zone: string): TypedTimes {
  if ((kind !== 'time' && kind !== 'between') || timestampMs === null) return { from: '', until: '' }
  return toTypedTimes({ fromMs: timestampMs, toMs: kind === 'between' ? untilMs : null }, zone)
}
