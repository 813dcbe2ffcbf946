// Shows what the next pass of the log cleaner would remove: how many records for which reason, and the first few of them, each with the
// newer record that replaces it.
import type { CompactionForecast } from '../../../../src-main/contract/views/forecast.ts'
import { exactText } from '../../../common/records/bytes-text.ts'
import { formatCount, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import styles from './forecast.module.css'
import { texts } from './texts.ts'
import type { PassResult } from './use-forecasts.ts'

const words = texts.removed

type RemovalReason = CompactionForecast['examples'][number]['why']

export function CompactionRemovals({ pass }: { readonly pass: PassResult }) {
  // `pass` is 'none' if there is nothing to compact, and undefined until the whole log has been read.
  if (pass === 'none' || pass === undefined || pass.examples.length === 0) return null
  // `pass.removed` counts the records by the reason for their removal.
  const reasons = (Object.keys(words.reasons) as RemovalReason[]).filter(why => pass.removed[why] > 0)
  return (
    <section aria-label={words.title}>
      <h3>{words.title}</h3>
      <p className="muted">{reasons.map(why => words.reasons[why](pass.removed[why])).join(' · ')}</p>
      {pass.tombstones.kept > 0 && <p className="muted">{describeKeptTombstones(pass)}</p>}
      <ul className={styles.removed} tabIndex={0} aria-label={words.first(pass.examples.length)}>
        {pass.examples.map(record => (
          <li key={record.offset}>
            <span className="number">{formatCount(record.offset)}</span>
            <s>{formatKey(record.key)}</s>
            <span className="muted">
              {record.replacedBy === null ? words.why[record.why] : words.replacedBy(record.replacedBy)}
            </span>
          </li>
        ))}
      </ul>
    </section>
  )
}

/** A pass keeps a tombstone until its `delete.retention.ms` has expired. `firstDueMs` is when the first kept tombstone expires. */
function describeKeptTombstones({ tombstones: { kept, firstDueMs }, asOfMs }: CompactionForecast): string {
  const expiresLater = firstDueMs !== null && firstDueMs > asOfMs
  return words.tombstones(kept, expiresLater ? formatDuration(firstDueMs - asOfMs) : null)
}

/** Formats a key as text if it is valid text, and otherwise as hex. */
function formatKey(hex: string | null): string {
  if (hex === null) return words.noKey
  const bytes = Uint8Array.from(hex.match(/../g) ?? [], digits => Number.parseInt(digits, 16))
  return exactText(bytes) ?? `0x${hex}`
}
