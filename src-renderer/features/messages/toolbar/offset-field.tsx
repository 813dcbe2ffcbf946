import { useState } from 'react'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { hasEndOffsets, offsetText, parseOffset, type OffsetChoice } from '../../../../src-main/shared/text/offset-text.ts'
import { texts } from '../texts.ts'
import menuStyles from '../../../common/time/time.module.css'
import styles from './toolbar.module.css'

const words = texts.toolbar

interface OffsetLimits {
  /** Undefined while it is unknown. */
  readonly partitionCount: number | undefined
  /** The partitions that are being read, to which a range such as `10..19` applies. Null means all. */
  readonly partitions?: readonly number[] | null
  /** For a single position in the topic, which cannot be a range. */
  readonly rejectsRanges?: boolean
}

export function parseOffsetWithin(
  text: string,
  { partitionCount, partitions, rejectsRanges }: OffsetLimits,
): ReturnType<typeof parseOffset> {
  const range = /^\s*([\d,_]+\.\.[\d,_]+)\s*$/.exec(text)?.[1]
  const readPartitions = partitions ?? Array.from({ length: partitionCount ?? 0 }, (_, partition) => partition)
  const parsed = parseOffset(range === undefined ? text : readPartitions.map(partition => `${partition}:${range}`).join(' '))
  if ('problem' in parsed || parsed.choice.kind === 'offset') return parsed
  if (rejectsRanges === true && hasEndOffsets(parsed.choice)) return { problem: words.noRanges }
  const isMissing = partitionCount !== undefined && parsed.choice.offsets.some(it => it.partition >= partitionCount)
  return isMissing ? { problem: texts.view.noSuchPartition(partitionCount) } : parsed
}

interface OffsetInputProps {
  /** What the field accepts. */
  readonly help: { readonly placeholder: string; readonly title: string }
  readonly text: string
  readonly problem?: string | undefined
  readonly onText: (text: string) => void
  readonly onEnter: () => void
}

/** A text field for one offset for all partitions, or one for each. */
export const OffsetInput = ({ help, text, problem, onText, onEnter }: OffsetInputProps) => (
  <>
    <div className={styles.offsetField}>
      <TextField
        label={words.offset}
        hideLabel
        mono
        {...help}
        value={text}
        onChange={onText}
        onKeyDown={event => {
          if (event.key !== 'Enter') return
          event.preventDefault()
          onEnter()
        }}
      />
    </div>
    {problem !== undefined && (
      <span className={`${menuStyles.understood} bad`} role="alert" title={problem}>
        {problem}
      </span>
    )}
  </>
)

interface OffsetFieldProps extends OffsetLimits {
  readonly offset: OffsetChoice
  readonly onApply: (offset: OffsetChoice) => void
}

/** A standalone offset field that applies its value on Enter, and says so until then. */
export function OffsetField({ offset, onApply, ...limits }: OffsetFieldProps) {
  const appliedText = offsetText(offset)
  const [text, setText] = useState(appliedText)
  const parsed = parseOffsetWithin(text, limits)
  return (
    <>
      <OffsetInput
        help={words.offsetsHelp}
        text={text}
        problem={'problem' in parsed ? parsed.problem : undefined}
        onText={setText}
        onEnter={() => 'choice' in parsed && onApply(parsed.choice)}
      />
      {'choice' in parsed && offsetText(parsed.choice) !== appliedText && (
        <span className={menuStyles.understood}>{words.pressEnter}</span>
      )}
    </>
  )
}
