import { Popover } from 'radix-ui'
import { memo, useState } from 'react'
import { ChevronDown } from 'lucide-react'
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
import type { MessageReading } from '../reading/use-reading.ts'
import { OffsetInput } from './offset-field.tsx'
import { findRelativeTimes } from './relative-times.ts'
import { parseTimeRange, positionText, type StartChoice } from './start-choice.ts'
import { type OffsetSource, useTypedOffset } from './use-typed-offset.ts'
import { texts } from '../texts.ts'
import menuStyles from '../../../common/time/time.module.css'
import styles from './toolbar.module.css'

const words = texts.toolbar

interface PositionMenuProps {
  readonly reading: Pick<MessageReading, 'choice' | 'sorting' | 'isNewestFirst' | 'chooseRange' | 'chooseDirection'>
  /** Undefined for several topics, which cannot start at an offset. */
  readonly offsetSource: OffsetSource | undefined
}

const directions = ['newest', 'oldest'] as const
const presets = ['last-15m', 'last-1h', 'last-1d'] as const

/** The menu of the list's direction and range. It is memoized, because its parent renders whenever rows change. */
export const PositionMenu = memo(function PositionMenu({ reading, offsetSource }: PositionMenuProps) {
  const { choice, sorting, isNewestFirst } = reading
  const [isOpen, setOpen] = useState(false)
  const isInTimeOrder = (sorting?.column ?? 'time') === 'time'
  const shownDirection = isNewestFirst ? 'newest' : 'oldest'
  const wholeKind = directions.find(kind => kind === choice.kind)
  const startText = positionText(choice, useTimeZone(), useNow(minuteMs))
  // `Newest first` would be wrong while the newest records are listed in another order.
  const isReordered = wholeKind !== undefined && !(isInTimeOrder && wholeKind === shownDirection)
  const buttonText = isReordered ? words.reordered[wholeKind] : startText
  const chooseRange = (next: StartChoice) => {
    setOpen(false)
    reading.chooseRange(next)
  }
  const chooseDirection = (direction: (typeof directions)[number]) => {
    setOpen(false)
    reading.chooseDirection({ isNewestFirst: direction === 'newest' })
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
          <div className={styles.choices}>
            {directions.map(direction => (
              <Button
                key={direction}
                isPressed={isInTimeOrder && direction === shownDirection}
                onClick={() => chooseDirection(direction)}
              >
                {words.starts[direction]}
              </Button>
            ))}
          </div>
          <div className={styles.choices}>
            <Button isPressed={wholeKind !== undefined} onClick={() => chooseRange({ ...choice, kind: 'newest' })}>
              {words.allRecords}
            </Button>
            {presets.map(kind => (
              <Button key={kind} isPressed={choice.kind === kind} onClick={() => chooseRange({ ...choice, kind })}>
                {words.starts[kind]}
              </Button>
            ))}
          </div>
          <StartFields choice={choice} onChoose={chooseRange} onClose={() => setOpen(false)} offsetSource={offsetSource} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
})

interface StartFieldsProps extends Pick<PositionMenuProps, 'offsetSource'> {
  readonly choice: StartChoice
  readonly onChoose: (choice: StartChoice) => void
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
