import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { ImportCounts, ImportPreview, ImportRow } from '../../../../src-main/contract/views/transfer.ts'
import type { Preview } from '../../../../src-main/contract/views/records.ts'
import { describeFailure } from '../../../../src-main/shared/wording/failure-text.ts'
import { toSentence } from '../../../../src-main/contract/coverage.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import { RetryButton } from '../../../widgets/display/states.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { texts } from '../texts.ts'
import { describeEmptySelection } from './import-form.ts'
import { texts as transferTexts } from './texts.ts'
import styles from './transfer.module.css'

const words = transferTexts.import

interface ImportPreviewProps {
  readonly preview: ImportPreview
  readonly onRetry: () => void
}

/** Previews an import: the number of records, warnings, and the first records. */
export function ImportPreviewView({ preview, onRetry }: ImportPreviewProps) {
  return (
    <section className={styles.preview} aria-label={words.preview}>
      <ImportSummary preview={preview} onRetry={onRetry} />
      {preview.rows.length > 0 && <RowTable rows={preview.rows} />}
    </section>
  )
}

export function ImportSummary({ preview, onRetry }: ImportPreviewProps) {
  const { counts, problem, unclear: ambiguity, warnings } = preview
  // A mixed column is reported after the last row.
  const isCutShort = problem !== null && preview.failure?.reason !== 'MIXED_COLUMN'
  return (
    <>
      {problem !== null && (
        <p>
          <span className="bad" role="alert">
            {describeImportProblem(preview.failure ?? { code: 'BAD_INPUT', message: problem })}
          </span>{' '}
          <RetryButton failure={preview.failure} readsFile onRetry={onRetry} />
        </p>
      )}
      <p role="status">{describeEmptySelection(preview) ?? formatCounts(counts, isCutShort)}</p>
      {ambiguity !== null && <p className="warn">{words.unclear(toSentence(ambiguity))}</p>}
      {warnings.map(warning => (
        <p key={warning} className="warn">
          {warning}
        </p>
      ))}
      {preview.notes?.map(note => (
        <p key={note} className="muted">
          {note}
        </p>
      ))}
      {preview.partitioning !== undefined && <p className={styles.note}>{preview.partitioning.note}</p>}
    </>
  )
}

/** Names the control of the dialog that resolves a rejection, if there is one. */
function describeImportProblem(failure: Failure): string {
  const { rejection, hint, reason } = failure
  if (reason === 'MIXED_COLUMN') return describeFailure({ ...failure, hint: words.mixedColumnHint })
  return describeFailure({
    ...failure,
    hint: rejection ? (words.rejectionHints[rejection.code] ?? hint) : (hint ?? words.correctFile),
  })
}

/** If the file has a problem, the counts cover only the records before it. */
function formatCounts(counts: ImportCounts, hasProblem: boolean): string {
  if (counts.records === 0) return hasProblem ? words.noneBefore : words.noRecords
  const valuesText = counts.nullValues === 0 ? '' : words.nullValues(counts.nullValues)
  return `${formatRecordCount(counts, hasProblem)}: ${formatKeyCount(counts)}${valuesText}.`
}

/** `isWhole` is false if the preview has read only the start of the file. */
function formatRecordCount({ records, isWhole }: ImportCounts, hasProblem: boolean): string {
  if (hasProblem) return words.countBefore(records)
  return isWhole ? words.count(records) : words.countFirst(records)
}

function formatKeyCount({ records, nullKeys }: ImportCounts): string {
  if (nullKeys === 0) return words.allKeys
  return nullKeys === records ? words.noKeys : words.withoutKey(nullKeys)
}

/** The preview rows of an import or a copy. For a copy, `line` is the record's offset in `sourcePartition`. */
export function RowTable({ rows }: { readonly rows: readonly (ImportRow & { readonly sourcePartition?: number })[] }) {
  const zone = useTimeZone()
  return (
    <div className={styles.rows} role="region" aria-label={words.firstRecords} tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th scope="col">{rows[0]?.sourcePartition === undefined ? words.line : transferTexts.copy.from}</th>
            <th scope="col">{words.parts.partition}</th>
            <th scope="col">{words.parts.timestamp}</th>
            <th scope="col">{words.parts.key}</th>
            <th scope="col">{words.parts.value}</th>
            <th scope="col">{words.parts.headers}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(row => (
            <tr key={`${row.sourcePartition} ${row.line}`}>
              <td className="muted">{row.sourcePartition === undefined ? row.line : `${row.sourcePartition}:${row.line}`}</td>
              <td>
                {row.partition === null ? (
                  <span className="faint">{row.key === null ? words.anyPartition : words.byKey}</span>
                ) : (
                  <PartitionBadge partition={row.partition} />
                )}
              </td>
              <td>{row.timestampMs === null ? <span className="faint">{words.now}</span> : formatTime(row.timestampMs, zone)}</td>
              <PartCell part={row.key} nullText={words.noKey} />
              <PartCell part={row.value} nullText={texts.grid.tombstone} isWide />
              <td>{row.headers.map(({ name, value }) => `${name}=${value?.text ?? '∅'}`).join(' ')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

interface PartCellProps {
  readonly part: Preview | null
  /** Shown if the key or value is null. */
  readonly nullText: string
  /** Takes the remaining width. */
  readonly isWide?: boolean
}

function PartCell({ part, nullText, isWide = false }: PartCellProps) {
  const hasText = part !== null && part.text !== ''
  const placeholder = part === null ? nullText : words.emptyText
  return (
    <td title={part?.text} className={isWide ? styles.wide : undefined}>
      {hasText ? part.text : <span className="faint">{placeholder}</span>}
    </td>
  )
}
