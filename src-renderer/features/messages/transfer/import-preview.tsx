import type { ImportCounts, ImportPreview, ImportRow } from '../../../../src-main/contract/views/transfer.ts'
import type { Preview } from '../../../../src-main/contract/views/records.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { texts } from '../texts.ts'
import { texts as transferTexts } from './texts.ts'
import styles from './transfer.module.css'

const words = transferTexts.import

/** Previews an import: the number of records, warnings, and the first records. */
export function ImportPreviewView({ preview }: { readonly preview: ImportPreview }) {
  const { counts, problem, unclear, warnings, rows } = preview
  return (
    <section className={styles.preview} aria-label={words.preview}>
      {problem !== null && (
        <p className="bad" role="alert">
          {words.problem(toSentence(problem))}
        </p>
      )}
      <p role="status">{countsText(counts, problem !== null)}</p>
      {unclear !== null && <p className="warn">{words.unclear(toSentence(unclear))}</p>}
      {warnings.map(warning => (
        <p key={warning} className="warn">
          {warning}
        </p>
      ))}
      {rows.length > 0 && <RowTable rows={rows} />}
    </section>
  )
}

export const toSentence = (text: string): string =>
  `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?]$/.test(text) ? '' : '.'}`

function countsText({ records, nullKeys, nullValues, isWhole }: ImportCounts, isBroken: boolean): string {
  if (records === 0) return isBroken ? words.noneBefore : words.noRecords
  const of = (isBroken ? words.countBefore : isWhole ? words.count : words.countFirst)(records)
  const keys = nullKeys === 0 ? words.allKeys : nullKeys === records ? words.noKeys : words.withoutKey(nullKeys)
  const values = nullValues === 0 ? '' : words.nullValues(nullValues)
  return `${of}: ${keys}${values}.`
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
              <Part part={row.key} missing={words.noKey} />
              <Part part={row.value} missing={texts.grid.tombstone} isWide />
              <td>{row.headers.map(({ name, value }) => `${name}=${value?.text ?? '∅'}`).join(' ')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

interface PartProps {
  readonly part: Preview | null
  readonly missing: string
  /** Takes the remaining width. */
  readonly isWide?: boolean
}

const Part = ({ part, missing, isWide = false }: PartProps) => (
  <td title={part?.text} className={isWide ? styles.wide : undefined}>
    {part === null ? (
      <span className="faint">{missing}</span>
    ) : part.text === '' ? (
      <span className="faint">{words.emptyText}</span>
    ) : (
      part.text
    )}
  </td>
)
