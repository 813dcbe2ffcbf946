import { ArrowRight, Lock } from 'lucide-react'
import type { ReactNode } from 'react'
import type { PreviewedField } from '../../../src-main/contract/views/masking.ts'
import { shortField } from '../../common/masking/anonymize.ts'
import styles from './slices.module.css'
import { texts } from './texts.ts'

/** The heading of a card: where the record comes from, or where it goes. */
export interface SliceSide {
  readonly name: string
  readonly note: string
  readonly colour?: string | undefined
}

interface RecordCardsProps {
  readonly source: SliceSide
  readonly target: SliceSide
  /** Each field has its original value (`before`) and its masked value (`after`), which is null if it is not masked. */
  readonly fields: readonly PreviewedField[]
  /** Shown between the two cards. */
  readonly children?: ReactNode
}

/** Shows one record of a slice (an extract of a cluster) twice: as it is in the source, and as it is written to the target. */
export const RecordCards = ({ source, target, fields, children }: RecordCardsProps) => (
  <div className={styles.flow} data-wide={children !== undefined}>
    <Card {...source} fields={fields} isSource />
    <div className={styles.between}>{children ?? <ArrowRight size={16} className="faint" aria-hidden />}</div>
    <Card {...target} fields={fields} isSource={false} />
  </div>
)

function Card({
  name,
  note,
  colour,
  fields,
  isSource,
}: SliceSide & Pick<RecordCardsProps, 'fields'> & { readonly isSource: boolean }) {
  return (
    <div className={styles.card} role="group" aria-label={`${name} ${note}`}>
      <p>
        <i style={{ background: colour ?? 'var(--others)' }} />
        <b className="cut" title={name}>
          {name}
        </b>
        <span className="muted cut" title={note}>
          {note}
        </span>
      </p>
      {fields.map(({ field, before, after }, index) => {
        const text = isSource ? before : (after ?? before)
        return (
          // oxlint-disable-next-line react/no-array-index-key -- the items of a list share one name
          <div key={index} data-replaced={!isSource && after !== null}>
            <span className="cut" title={field}>
              {shortField(field)}
            </span>
            <span className="cut" title={text}>
              {text}
            </span>
            {isSource && after !== null && <Lock size={13} className="faint" role="img" aria-label={texts.masking.isPrivate} />}
          </div>
        )
      })}
    </div>
  )
}
