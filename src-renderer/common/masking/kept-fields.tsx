// The masking controls that several dialogs share. Masking replaces the values in records with pseudonyms. With these controls,
// the user chooses which fields keep their real values and how times are treated, and sees a report of what was masked.
import type { ReactNode } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { MaskReport } from '../../../src-main/contract/slice-contents.ts'
import { describeMasking, formatSafeValues, safeValuesCaution } from '../../../src-main/shared/wording/mask-report.ts'
import type { SafeValues, SampledField } from '../../../src-main/contract/views/masking.ts'
import { retryFailedCalls } from '../../bridge/call-cache.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Checkbox, type CheckboxProps } from '../../widgets/controls/fields.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { RetryableFailure } from '../../widgets/display/states.tsx'
import { useLastDefined } from '../../widgets/use-debounced.ts'
import { anonymizeTexts, shortField, type Treatment } from './anonymize.ts'
import styles from './masking.module.css'

const exampleCharsMax = 40
const reportLinesMax = 200

export const retryMaskingCalls = (): void => retryFailedCalls(['masking.propose', 'masking.preview'])

interface KeptFieldsProps {
  /** The records to sample. Null while the selection is invalid. */
  readonly sample: InputOf<'masking.propose'> | null
  /** The paths of the fields that stay unmasked. */
  readonly kept: readonly string[]
  readonly onChange: (kept: readonly string[]) => void
  /** Whether all values that look safe, such as currencies, stay unmasked. */
  readonly keepSafe: boolean
  /** Precedes the fields. */
  readonly children: ReactNode
  /** Whether to list the values that `keepSafe` keeps. A dialog sets it if it has no report that lists them. */
  readonly listsSafeValues?: boolean
}

/**
 * Turns typed text into an option, for fields that are not in the sample. A path starts with `key`, `value` or `header`; the default is
 * `value`.
 */
function toTypedOption(text: string) {
  const hasRoot = /^(?:key|value|header)(?:$|[.[])/.test(text)
  const field = hasRoot ? text : `value.${text}`
  return { value: field, label: field, hint: 'not in the sample' }
}

const toOption = ({ field, privateBecause, examples }: SampledField) => ({
  value: field,
  label: shortField(field),
  hint: privateBecause === null ? (examples[0] ?? '').slice(0, exampleCharsMax) : `Looks private because ${privateBecause}`,
})

/** Selects the fields of a topic that stay unmasked. Safe fields, booleans and enums are offered, but never ticked by default. */
export function KeptFields({ sample, kept: keptFields, onChange, keepSafe, children, listsSafeValues }: KeptFieldsProps) {
  const { data, failure } = useCall('masking.propose', sample)
  // The previous proposal stays visible while the next one is loading.
  const proposal = useLastDefined(data)
  const fields = proposal?.fields
  const safeValues = proposal?.safeValues ?? []
  const safeFields = safeValues.map(it => it.field)
  const offered = [...safeValues, ...(proposal?.keepCandidates ?? [])]
  const checkboxFields = [...new Set([...offered.map(it => it.field), ...keptFields])]
  // While `keepSafe` is on, the safe fields are shown as checked, and cannot be unchecked one by one.
  const isKeptAutomatically = (field: string) => keepSafe && safeFields.includes(field) && !keptFields.includes(field)
  return (
    <div className={styles.kept}>
      {children}
      {checkboxFields.map(field => (
        <Checkbox
          key={field}
          label={<FieldLabel field={field} sampled={offered.find(it => it.field === field)} />}
          checked={keptFields.includes(field) || isKeptAutomatically(field)}
          disabled={isKeptAutomatically(field)}
          onChange={isKept => onChange(isKept ? [...keptFields, field] : keptFields.filter(it => it !== field))}
        />
      ))}
      <SearchSelect
        label="Keep a field"
        shown="+ Keep a field"
        value=""
        isPlain
        isWide
        className={styles.add}
        options={() => fields?.filter(it => !checkboxFields.includes(it.field)).map(toOption) ?? []}
        typedOption={toTypedOption}
        onChange={field => onChange([...new Set([...keptFields, field])])}
        placeholder="Search"
        nothing="No other fields"
      />
      {failure === undefined && fields === undefined && <span className="muted">Sampling records…</span>}
      {failure !== undefined && <RetryableFailure failure={failure} onRetry={retryMaskingCalls} />}
      {keepSafe && listsSafeValues === true && safeValues.length > 0 && <SafeValueList safeValues={safeValues} />}
    </div>
  )
}

export const KeepSafeField = (props: Pick<CheckboxProps, 'checked' | 'onChange'>) => (
  <Checkbox label={<span title={anonymizeTexts.keepSafeHint}>{anonymizeTexts.keepSafe}</span>} {...props} />
)

/** Shows sampled values, because a name such as `leaveType` does not reveal how private its values are. */
function FieldLabel({ field, sampled }: { readonly field: string; readonly sampled: SafeValues | undefined }) {
  const values = sampled === undefined ? '' : [...sampled.values, ...(sampled.hasMore ? ['…'] : [])].join(', ')
  return (
    <>
      {shortField(field)}{' '}
      <span className={`muted cut ${styles.values}`} title={values}>
        {values}
      </span>
    </>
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

const unmaskableOptions = [
  { value: 'fail', label: 'Copy nothing' },
  { value: 'placeholder', label: 'Write placeholders' },
  { value: 'skip', label: 'Skip them' },
] as const

interface TreatmentFieldsProps {
  readonly value: Treatment
  readonly onChange: (value: Treatment) => void
  /** Whether the run fails if `unmaskable` is not set. A copy does, but a slice writes placeholders. */
  readonly canFail?: boolean
}

/** The controls for how masking treats times, and records that it cannot decode. */
export const TreatmentFields = ({ value, onChange, canFail = false }: TreatmentFieldsProps) => (
  <div className={styles.kept}>
    <Checkbox
      label={anonymizeTexts.shiftTimes}
      checked={value.times === 'shift'}
      onChange={isOn => onChange({ ...value, times: isOn ? 'shift' : 'keep' })}
    />
    <span className="muted" aria-hidden>
      {anonymizeTexts.unmaskable}
    </span>
    <Select
      label={anonymizeTexts.unmaskable}
      value={value.unmaskable ?? 'fail'}
      options={unmaskableOptions.filter(it => canFail || it.value !== 'fail')}
      onChange={choice => onChange({ ...value, unmaskable: choice === 'fail' ? undefined : choice })}
    />
  </div>
)

/** Shows what masking did to a topic. The text may come from an untrusted bundle. */
export const MaskReportView = ({ report }: { readonly report: MaskReport }) => (
  <ul className={styles.report} aria-label={`Masking of ${report.topic}`}>
    {describeMasking(report, anonymizeTexts)
      .slice(0, reportLinesMax)
      .map(({ label, text, tree, isWarning }) => (
        <li key={`${label} ${text}`} className={isWarning ? 'warn' : undefined}>
          <span className={isWarning ? undefined : 'muted'}>{label}:</span> {text}
          {tree.length > 0 && <pre className={styles.tree}>{tree.join('\n')}</pre>}
        </li>
      ))}
  </ul>
)
