import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { MaskReport } from '../../../src-main/contract/slice-contents.ts'
import { describeMasking, formatSafeValues, safeValuesCaution } from '../../../src-main/shared/wording/mask-report.ts'
import type { SafeValues, SampledField } from '../../../src-main/contract/views/masking.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { useLast } from '../../widgets/use-debounced.ts'
import { anonymizeTexts, shortField, type Treatment } from './anonymize.ts'
import { NameReview, type NameChoice } from './name-review.tsx'
import styles from './masking.module.css'

interface KeptFieldsProps {
  /** The records to sample. Null while the selection is invalid. */
  readonly sample: InputOf<'masking.propose'> | null
  readonly kept: readonly string[]
  readonly onChange: (kept: readonly string[]) => void
  readonly keepSafe: boolean
  readonly onKeepSafe: (keepSafe: boolean) => void
  readonly names: NameChoice
  /** Set if the dialog has no report that lists the values that `keepSafe` keeps. */
  readonly listsSafeValues?: boolean
}

/** Turns typed text into an option, for fields that are not in the sample. */
function typedField(text: string) {
  const hasRoot = /^(?:key|value|header)(?:$|[.[])/.test(text)
  const field = hasRoot ? text : `value.${text}`
  return { value: field, label: field, hint: 'not in the sample' }
}

const toOption = ({ field, privateBecause, examples }: SampledField) => ({
  value: field,
  label: shortField(field),
  hint: privateBecause === null ? (examples[0] ?? '').slice(0, 40) : `Looks private because ${privateBecause}`,
})

/** Selects the fields of a topic that stay unmasked. Fields that look safe are offered, but never ticked by default. */
export function KeptFields({ sample, kept, onChange, keepSafe, onKeepSafe, names, listsSafeValues }: KeptFieldsProps) {
  const { data, failure, reload } = useCall('masking.propose', sample)
  const proposal = useLast(data)
  const fields = proposal?.fields
  const nameGroups = proposal?.names ?? []
  const safeValues = proposal?.safeValues ?? []
  const suggested = fields?.filter(it => it.safeBecause !== null) ?? []
  const shown = [...new Set([...suggested.map(it => it.field), ...kept])]
  const describe = (field: string) => {
    const known = suggested.find(it => it.field === field)
    return known && `Looks safe to keep because ${known.safeBecause}: ${known.examples.join(', ')}`
  }
  return (
    <div className={styles.kept}>
      <Checkbox
        label={<span title={anonymizeTexts.keepSafeHint}>{anonymizeTexts.keepSafe}</span>}
        checked={keepSafe}
        onChange={onKeepSafe}
      />
      {shown.map(field => (
        <Checkbox
          key={field}
          label={<span title={describe(field)}>{shortField(field)}</span>}
          checked={kept.includes(field) || keepSafe}
          disabled={!kept.includes(field) && keepSafe}
          onChange={isKept => onChange(isKept ? [...kept, field] : kept.filter(it => it !== field))}
        />
      ))}
      <SearchSelect
        label="Keep a field"
        shown="+ Keep a field"
        value=""
        isPlain
        isWide
        className={styles.add}
        options={() => fields?.filter(it => !shown.includes(it.field)).map(toOption) ?? []}
        typedOption={typedField}
        onChange={field => onChange([...new Set([...kept, field])])}
        placeholder="Search"
        nothing="No other fields"
      />
      {failure === undefined && fields === undefined && <span className="muted">Sampling records…</span>}
      {failure !== undefined && <FailureText failure={failure} />}
      {failure !== undefined && <Button onClick={() => void reload()}>Try again</Button>}
      {keepSafe && listsSafeValues === true && safeValues.length > 0 && <SafeValueList safeValues={safeValues} />}
      {nameGroups.length > 0 && <NameReview groups={nameGroups} {...names} />}
    </div>
  )
}

const SafeValueList = ({ safeValues }: { readonly safeValues: readonly SafeValues[] }) => (
  <section className={styles.review} aria-label="Values that stay">
    <span className="warn">
      {safeValuesCaution}. Records outside the sample may add others. {anonymizeTexts.howToMask}
    </span>
    <pre className={styles.tree}>{formatSafeValues(safeValues).join('\n')}</pre>
  </section>
)

export const TreatmentFields = ({
  value,
  onChange,
}: {
  readonly value: Treatment
  readonly onChange: (value: Treatment) => void
}) => (
  <div className={styles.kept}>
    <Checkbox
      label={anonymizeTexts.shiftTimes}
      checked={value.times === 'shift'}
      onChange={isOn => onChange({ ...value, times: isOn ? 'shift' : 'keep' })}
    />
    <Checkbox
      label={anonymizeTexts.placeholders}
      checked={value.unmaskable === 'placeholder'}
      onChange={isOn => onChange({ ...value, unmaskable: isOn ? 'placeholder' : 'skip' })}
    />
  </div>
)

/** Shows what masking did to a topic. The text may come from an untrusted bundle. */
export const MaskReportView = ({ report }: { readonly report: MaskReport }) => (
  <ul className={styles.report} aria-label={`Masking of ${report.topic}`}>
    {describeMasking(report, anonymizeTexts)
      .slice(0, 200)
      .map(({ label, text, tree, isWarning }) => (
        <li key={`${label} ${text}`} className={isWarning ? 'warn' : undefined}>
          <span className={isWarning ? undefined : 'muted'}>{label}:</span> {text}
          {tree.length > 0 && <pre className={styles.tree}>{tree.join('\n')}</pre>}
        </li>
      ))}
  </ul>
)
