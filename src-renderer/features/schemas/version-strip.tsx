import type { SchemaUse, VersionName } from '../../../src-main/contract/views/registry.ts'
import { useCall } from '../../bridge/use-call.ts'
import { summarizeChanges, diffFields } from './field-changes.ts'
import { texts } from './texts.ts'
import styles from './subject.module.css'
import { Select } from '../../widgets/controls/select.tsx'

const subjectTexts = texts.subject

interface VersionSelectProps {
  readonly label: string
  readonly versions: readonly VersionName[]
  readonly value: number
  readonly onChange: (version: number) => void
}

/** Selects one of a subject's versions, listed newest first. */
export function VersionSelect({ label, versions, value, onChange }: VersionSelectProps) {
  const latest = versions.findLast(it => !it.isDeleted)?.version
  const findHint = ({ version, isDeleted }: VersionName) => {
    if (isDeleted) return { hint: subjectTexts.deleted }
    return version === latest ? { hint: subjectTexts.latest } : {}
  }
  const options = versions
    .toReversed()
    .map(it => ({ value: String(it.version), label: subjectTexts.version(it.version), ...findHint(it) }))
  return <Select label={label} value={String(value)} options={options} onChange={next => onChange(Number(next))} />
}

const words = texts.versionStrip
/** Any further versions go into a menu. */
const stepsMax = 5

export interface DraftStep {
  readonly version: number
  readonly state: 'unchecked' | 'compatible' | 'rejected'
  readonly onOpen?: () => void
}

export interface VersionStripProps {
  readonly connection: string
  readonly subject: string
  readonly versions: readonly VersionName[]
  readonly shown: number
  readonly uses: readonly SchemaUse[] | undefined
  readonly onShow: (version: number) => void
  readonly draft?: DraftStep | undefined
}

/** Shows the versions around the selected one in a row, each with a summary of its changes, followed by the draft. */
export function VersionStrip({ connection, subject, versions, shown, uses, onShow, draft }: VersionStripProps) {
  const at = versions.findIndex(it => it.version === shown)
  const from = Math.max(0, Math.min(at - 2, versions.length - stepsMax))
  const read = versions.slice(Math.max(0, from - 1), from + stepsMax).map(it => it.version)
  const { data } = useCall('registry.outlines', read.length > 1 ? { connection, subject, versions: read } : null)
  const describeVersion = ({ version, isDeleted }: VersionName): string => {
    const index = read.indexOf(version)
    const before = data?.[index - 1]
    const own = data?.[index]
    const change = before === undefined || own === undefined ? '' : summarizeChanges(diffFields(before.fields, own.fields))
    const isUsed = uses?.some(use => use.version === version) === true
    return [isDeleted && words.deleted, isUsed && words.inUse, change].filter(Boolean).join(', ')
  }
  return (
    <div className={styles.strip}>
      {versions.length > stepsMax && <VersionSelect label={words.all} versions={versions} value={shown} onChange={onShow} />}
      <ol aria-label={words.label} data-draft={draft?.state}>
        {versions.slice(from, from + stepsMax).map(it => (
          <li key={it.version}>
            <button type="button" aria-current={it.version === shown} onClick={() => onShow(it.version)}>
              <Step version={it.version} notes={describeVersion(it)} />
            </button>
          </li>
        ))}
        {draft !== undefined && (
          <li className={styles.draft}>
            <button type="button" disabled={draft.onOpen === undefined} onClick={draft.onOpen}>
              <Step version={draft.version} notes={words.draft} />
            </button>
          </li>
        )}
      </ol>
    </div>
  )
}

const Step = ({ version, notes }: { readonly version: number; readonly notes: string }) => (
  <>
    <b>
      <span className="visually-hidden">{words.version}</span> {version}
    </b>{' '}
    <span className="muted cut" title={notes}>
      {notes || '\u00a0'}
    </span>
  </>
)
