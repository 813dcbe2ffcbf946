import { Select } from '../../../widgets/select.tsx'
import { filterKinds } from './filter-draft.ts'
import type { FilterDraft } from './filter-draft.ts'
import { texts } from './texts.ts'
import styles from './scan.module.css'

const words = texts.scan
const kindLabels = filterKinds.map(value => ({ value, label: words.kinds[value][0], hint: words.kinds[value][1] }))

export interface KindChoiceProps {
  readonly draft: FilterDraft
  readonly onChange: (draft: FilterDraft) => void
}

/** Chooses what a filter looks at. */
export const KindChoice = ({ draft, onChange }: KindChoiceProps) => (
  <Select
    label={words.kind}
    className={styles.inside ?? ''}
    value={draft.kind}
    options={kindLabels}
    onChange={kind => onChange({ ...draft, kind })}
  />
)
