import { Popover } from 'radix-ui'
import { memo, useState } from 'react'
import { ChevronDown } from 'lucide-react'
import { minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { useNow } from '../../../widgets/display/states.tsx'
import type { MessageReading } from '../reading/use-reading.ts'
import { positionText, type StartChoice } from './start-choice.ts'
import { StartFields } from './start-fields.tsx'
import { texts } from '../texts.ts'
import menuStyles from '../../../common/time/time.module.css'
import styles from './toolbar.module.css'

const words = texts.toolbar

const directions = ['newest', 'oldest'] as const
const presets = ['last-15m', 'last-1h', 'last-1d'] as const

/** The menu of the list's direction and range. It is memoized, because its parent renders whenever rows change. */
export const PositionMenu = memo(function PositionMenu({ reading }: { readonly reading: MessageReading }) {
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
          <StartFields choice={choice} context={reading.context} onChoose={chooseRange} onClose={() => setOpen(false)} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
})
