import { useState, type KeyboardEvent } from 'react'
import { CalendarDays, ChevronLeft, ChevronRight } from 'lucide-react'
import { Popover } from 'radix-ui'
import { parseEndTime, parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import { minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { IconButton, Button } from '../../../widgets/controls/button.tsx'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { formatAgo } from '../../../../src-main/shared/text/numbers.ts'
import { useNow } from '../../../widgets/display/states.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { texts } from '../texts.ts'
import styles from './toolbar.module.css'
import { classes } from '../../../widgets/classes.ts'
import { formatDay, daysOfMonth, momentOn, findMonth, monthsLater } from './calendar-days.ts'

export interface TimeFieldProps {
  readonly label: string
  readonly timestampMs: number | null
  readonly onApply: (timestampMs: number) => void
}

/** A standalone time field that applies its value on Enter. */
export function TimeField({ label, timestampMs, onApply }: TimeFieldProps) {
  const zone = useTimeZone()
  // Null until the user types, and again once the text is applied.
  const [editedText, setEditedText] = useState<string | null>(null)
  const apply = (typedText: string) => {
    const parsed = parseTime(typedText, { timeZone: zone, nowMs: Date.now() })
    if ('problem' in parsed) return
    setEditedText(null)
    onApply(parsed.timestampMs)
  }
  const displayedText = editedText ?? (timestampMs === null ? '' : formatTime(timestampMs, zone))
  return (
    <TimeInput
      label={label}
      text={displayedText}
      explains={editedText !== null}
      onText={setEditedText}
      onApply={apply}
      onEscape={() => setEditedText(null)}
    />
  )
}

interface TimeInputProps {
  readonly label: string
  readonly text: string
  /** Whether to show beside the field how the text was parsed, or why it is invalid. */
  readonly explains: boolean
  /** Only for a field that ends a range: the text of the range's start, which may be empty. The end is parsed relative to it. */
  readonly from?: string | undefined
  readonly onText: (text: string) => void
  /** Enter, or a choice in the calendar. */
  readonly onApply: (text: string) => void
  readonly onEscape?: () => void
}

/** A time input with a calendar popup. */
export function TimeInput({ label, text, explains, from, onText, onApply, onEscape }: TimeInputProps) {
  const zone = useTimeZone()
  const [isOpen, setOpen] = useState(false)
  const parsed = parseTime(text, { timeZone: zone, nowMs: useNow(minuteMs) })
  const timestampMs = 'problem' in parsed ? null : parsed.timestampMs
  const apply = (ms: number) => {
    setOpen(false)
    onApply(formatTime(ms, zone))
  }
  return (
    <>
      <div className={styles.timeField}>
        <TextField
          label={label}
          hideLabel
          mono
          placeholder={texts.toolbar.timePlaceholder}
          title={texts.toolbar.timeHint(zone)}
          value={text}
          onChange={onText}
          onKeyDown={event => {
            if (event.key === 'Escape') onEscape?.()
            if (event.key !== 'Enter') return
            // The key would otherwise press the button that gets the focus when a menu closes.
            event.preventDefault()
            onApply(text)
          }}
        />
      </div>
      <Popover.Root open={isOpen} onOpenChange={setOpen}>
        <Popover.Trigger asChild>
          <IconButton label={texts.calendar.open(label)}>
            <CalendarDays aria-hidden />
          </IconButton>
        </Popover.Trigger>
        <Popover.Portal>
          <Popover.Content className={styles.popover} sideOffset={4} align="start" aria-label={texts.calendar.open(label)}>
            <Calendar timestampMs={timestampMs} zone={zone} onChoose={apply} />
          </Popover.Content>
        </Popover.Portal>
      </Popover.Root>
      {explains && <ParsedTimePreview typedText={text} zone={zone} rangeStartText={from} />}
    </>
  )
}

interface ParsedTimePreviewProps {
  readonly typedText: string
  readonly zone: string
  /** Set if the text is the end of a range. */
  readonly rangeStartText: string | undefined
}

function ParsedTimePreview({ typedText, zone, rangeStartText }: ParsedTimePreviewProps) {
  const nowMs = useNow(1_000)
  const options = { timeZone: zone, nowMs }
  const parsed = rangeStartText === undefined ? parseTime(typedText, options) : parseEndTime(typedText, options, rangeStartText)
  if ('problem' in parsed)
    return (
      <span className={classes(styles.understood, 'bad')} role="alert" title={parsed.problem}>
        {parsed.problem}
      </span>
    )
  const text = `${formatTime(parsed.timestampMs, zone)} ${zone} · ${formatAgo(parsed.timestampMs, nowMs)}`
  return (
    <span className={styles.understood} role="status" title={text}>
      {text}
      {parsed.note !== null && <span className="warn"> · {parsed.note}</span>}
    </span>
  )
}

const words = texts.calendar

interface CalendarProps {
  /** Null for today. */
  readonly timestampMs: number | null
  readonly zone: string
  readonly onChoose: (timestampMs: number) => void
}

const monthFormat = new Intl.DateTimeFormat('en', { month: 'long', year: 'numeric', timeZone: 'UTC' })
const weekdays = ['Mo', 'Tu', 'We', 'Th', 'Fr', 'Sa', 'Su']
const daysByArrowKey: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 }

// A day is a text such as `2026-11-20`.
const parseMonth = (day: string): number => Number(day.slice('YYYY-'.length, 'YYYY-MM'.length))
const parseDayOfMonth = (day: string): number => Number(day.slice('YYYY-MM-'.length))

/** Chooses a day and a time of day. Arrow keys move between days. */
function Calendar({ timestampMs: initialMs, zone, onChoose }: CalendarProps) {
  const nowMs = useNow(minuteMs)
  const timestampMs = initialMs ?? nowMs
  const [month, setMonth] = useState(() => findMonth(timestampMs, zone))
  const [timeOfDay, setTimeOfDay] = useState(() => formatTime(timestampMs, zone, 'time').slice(0, 'HH:MM:SS'.length))
  const selectedDay = formatDay(timestampMs, zone)
  const today = formatDay(nowMs, zone)
  const choose = (day: string) => onChoose(momentOn(day, timeOfDay, zone))
  return (
    <div className={styles.calendar}>
      <div className={styles.calendarHead}>
        <IconButton label={words.previousMonth} onClick={() => setMonth(monthsLater(month, -1))}>
          <ChevronLeft aria-hidden />
        </IconButton>
        <strong aria-live="polite">{monthFormat.format(Date.UTC(month.year, month.month - 1, 1))}</strong>
        <IconButton label={words.nextMonth} onClick={() => setMonth(monthsLater(month, 1))}>
          <ChevronRight aria-hidden />
        </IconButton>
      </div>
      <div className={styles.days} role="group" aria-label={words.days} onKeyDown={moveFocus}>
        {weekdays.map(name => (
          <span key={name} className="faint" aria-hidden>
            {name}
          </span>
        ))}
        {daysOfMonth(month).map(day => (
          <button
            key={day}
            type="button"
            aria-label={day}
            aria-pressed={day === selectedDay}
            {...(day === today ? { 'aria-current': 'date' } : {})}
            className={classes(styles.day, parseMonth(day) !== month.month && styles.otherMonth)}
            onClick={() => choose(day)}
          >
            {parseDayOfMonth(day)}
          </button>
        ))}
      </div>
      <div className={styles.calendarFoot}>
        <TextField label={words.timeOfDay(zone)} mono value={timeOfDay} onChange={setTimeOfDay} />
        <Button tone="primary" onClick={() => choose(selectedDay)}>
          {words.apply}
        </Button>
      </div>
    </div>
  )
}

function moveFocus(event: KeyboardEvent<HTMLDivElement>): void {
  const step = daysByArrowKey[event.key]
  if (step === undefined) return
  const days = [...event.currentTarget.querySelectorAll('button')]
  days[days.indexOf(document.activeElement as HTMLButtonElement) + step]?.focus()
  event.preventDefault()
}
