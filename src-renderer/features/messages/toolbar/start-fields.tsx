import { useState } from 'react'
import { hasEndOffsets, type OffsetChoice, offsetText } from '../../../../src-main/shared/text/offset-text.ts'
import { useTopicSummary } from '../../../bridge/use-topics.ts'
import { describeSeekProblems, type SeekAction, useSeekActions } from '../../../common/seek/use-seek-actions.ts'
import { RangeFields } from '../../../common/time/range-fields.tsx'
import { toTypedTimes, type TypedTimes } from '../../../common/time/range-text.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { type ListContext, toListName } from '../reading/read-context.ts'
import { OffsetInput, parseOffsetWithin } from './offset-field.tsx'
import { findRelativeTimes } from './relative-times.ts'
import { parseTimeRange, type StartChoice } from './start-choice.ts'
import { texts } from '../texts.ts'
import menuStyles from '../../../common/time/time.module.css'

const words = texts.toolbar

interface StartFieldsProps {
  readonly choice: StartChoice
  readonly context: ListContext
  readonly onChoose: (choice: StartChoice) => void
  readonly onClose: () => void
}

type Target = { readonly records: readonly SeekAction[] } | { readonly choice: OffsetChoice } | { readonly problem: string }

/** The times and the offset are one form. What the user has typed replaces what was filled in, but they cannot both be typed. */
export function StartFields({ choice, context, onChoose, onClose }: StartFieldsProps) {
  const zone = useTimeZone()
  const currentTimes = formatChosenTimes(choice, zone)
  const currentOffset = choice.kind === 'offset' ? offsetText(choice.offset) : ''
  const [typedOffset, setTypedOffset] = useState(currentOffset)
  const [typedFrom, setTypedFrom] = useState('')
  const offset = useOffsetTarget(context, typedOffset)
  const positionInFrom = usePositionInFrom(context, typedFrom)
  const open = (record: SeekAction) => {
    onClose()
    record.run()
  }
  /** Returns why there is no target yet. */
  const goTo = (target: Target): string | null => {
    if ('problem' in target) return words.badPosition
    if ('choice' in target) onChoose({ ...choice, kind: 'offset', offset: target.choice })
    else if (target.records[0] !== undefined) open(target.records[0])
    return null
  }
  const apply = (times: TypedTimes) => {
    if (positionInFrom !== undefined && times.from === typedFrom) return goTo(positionInFrom)
    const hasTypedTime = (['from', 'until'] as const).some(it => times[it].trim() !== '' && times[it] !== currentTimes[it])
    if (offset !== undefined && !hasTypedTime) return goTo(offset)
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
      <OffsetInput help={words.startOffsetHelp} text={typedOffset} onText={setTypedOffset} onEnter={submit} />
      {offset && <TargetPreview target={offset} onOpen={open} />}
    </>
  )
  return (
    <RangeFields
      current={currentTimes}
      onApply={apply}
      onFromText={setTypedFrom}
      fromPreview={positionInFrom && <TargetPreview target={positionInFrom} onOpen={open} />}
      // Several topics cannot start at an offset.
      renderMore={'topic' in context ? renderOffset : undefined}
    />
  )
}

function useSeek(context: ListContext, text: string) {
  const [nowMs] = useState(Date.now)
  return useSeekActions(context.connection, { text, defaultTopic: 'topic' in context ? context.topic : undefined, nowMs })
}

/** Offsets in the field's own notation say where the list starts, except that a single position opens its record. */
function useOffsetTarget(context: ListContext, text: string): Target | undefined {
  const { records, problems } = useSeek(context, text)
  const partitionCount = useTopicSummary(context.connection, toListName(context))?.partitionCount
  if (text.trim() === '') return undefined
  const parsed = parseOffsetWithin(text, { partitionCount, partitions: context.partitions })
  if ('choice' in parsed) {
    const isRecord = parsed.choice.kind === 'offsets' && parsed.choice.offsets.length === 1 && !hasEndOffsets(parsed.choice)
    return isRecord && records.length > 0 ? { records } : parsed
  }
  if (problems.length > 0) return { problem: describeSeekProblems(problems) }
  // A mistake in a list of offsets is not another kind of text.
  return records.length > 0 && /[a-z]/i.test(text) ? { records } : parsed
}

/** A log line's position wins over its time, even if the position cannot be opened. */
function usePositionInFrom(context: ListContext, text: string): Target | undefined {
  const { records, time, problems, namesPosition } = useSeek(context, text)
  if (!namesPosition || time !== undefined) return undefined
  return records.length > 0 ? { records } : { problem: describeSeekProblems(problems) }
}

/** Enter opens the first record. */
function TargetPreview({ target, onOpen }: { readonly target: Target; readonly onOpen: (record: SeekAction) => void }) {
  if ('choice' in target) return null
  if ('problem' in target)
    return (
      <span className={`${menuStyles.understood} bad`} role="alert">
        {target.problem}
      </span>
    )
  const [first, ...others] = target.records
  return (
    <span className={menuStyles.understood}>
      <span role="status">{first && words.opensRecord(first.label)}</span>
      {others.map(record => (
        <Button key={record.label} tone="quiet" onClick={() => onOpen(record)}>
          {words.orRecord(record.label)}
        </Button>
      ))}
    </span>
  )
}

/** A choice such as `newest` still holds the times of an earlier choice. They are only shown if the current kind uses them. */
function formatChosenTimes({ kind, timestampMs, untilMs }: StartChoice, zone: string): TypedTimes {
  if ((kind !== 'time' && kind !== 'between') || timestampMs === null) return { from: '', until: '' }
  return toTypedTimes({ fromMs: timestampMs, toMs: kind === 'between' ? untilMs : null }, zone)
}
