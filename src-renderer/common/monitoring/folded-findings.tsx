// The findings that need no attention, and are therefore folded and have no colour: closed ones, and the defaults of client libraries.
import type { ReactNode } from 'react'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { plural } from '../../../src-main/shared/text/numbers.ts'
import { useDisclosure } from '../../widgets/layout/view-state.ts'
import { groupedBy } from '../grouped-by.ts'
import { FindingNotes } from './finding-notes.tsx'
import { isLibraryDefault, toLifetimeKey } from './group-findings.tsx'
import styles from './findings.module.css'

interface FoldedProps {
  readonly findings: readonly Finding[]
  /** Replaces the plain list. */
  readonly render?: (findings: readonly Finding[]) => ReactNode
}

export const EarlierFindings = (props: FoldedProps) =>
  props.findings.length > 0 && (
    <Fold {...props} id="findings.earlier" summary={plural(props.findings.length, 'earlier finding')} />
  )

/** One note for each application that has library defaults among `findings`. */
export function LibraryDefaults({ findings, notesMax, ...props }: FoldedProps & { readonly notesMax: number }) {
  const notes = [...groupedBy(findings.filter(isLibraryDefault), it => it.libraryDefault?.application ?? '')]
  return (
    <>
      {notes
        .toSorted(([one], [other]) => one.localeCompare(other))
        .slice(0, notesMax)
        .map(([application, defaults]) => (
          <Fold
            {...props}
            key={application}
            id={`findings.defaults ${application}`}
            summary={describeDefaults(application || '(no client ID)', defaults)}
            findings={defaults}
          />
        ))}
      {notes.length > notesMax && <span className="muted">and {plural(notes.length - notesMax, 'more application')}</span>}
    </>
  )
}

/** A default can have a finding for each topic or instance, and still counts once. */
export const describeDefaults = (application: string, defaults: readonly Finding[]): string =>
  `${application}: ${plural(new Set(defaults.map(it => it.id)).size, 'default client setting')} to review`

function Fold({ id, summary, findings, render = renderList }: FoldedProps & { readonly id: string; readonly summary: string }) {
  const disclosure = useDisclosure(id)
  return (
    <details {...disclosure} className={styles.fold}>
      <summary>{summary}</summary>
      {disclosure.open && render(findings)}
    </details>
  )
}

const renderList = (findings: readonly Finding[]) => (
  <ul className={styles.list}>
    {findings.map(finding => (
      <li key={toLifetimeKey(finding)}>
        <FindingText finding={finding} />
      </li>
    ))}
  </ul>
)

/** A finding as running text, without the colour of its level. */
export const FindingText = ({ finding }: { readonly finding: Finding }) => (
  <>
    <b>{finding.sentence}</b>{' '}
    <span className="muted">
      {finding.evidence} <span className={styles.fix}>{`${finding.cure}\n`}</span>
      <FindingNotes finding={finding} />
    </span>
  </>
)
