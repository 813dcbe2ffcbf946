import { useState } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { RecordResetButton } from '../../common/records/record-reset.tsx'
import { clientFacts, recordFacts, type Fact } from './record-facts.ts'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import { Facts } from '../../widgets/layout/layout.tsx'
import { PageLink } from '../../navigation/page-link.tsx'

const clientsRefreshMs = 2_000

/** Summarizes a record below its content: its position, time and size, who produced it, and which groups have committed it. */
export function FactsPane({ detail, connection }: { readonly detail: RecordDetail; readonly connection: string }) {
  const timeZone = useTimeZone()
  const { topic, partition, offset, batch } = detail
  const record = { connection, topic, partition, offset, leaderEpoch: batch.leaderEpoch }
  const clients = useCall('applications.ofRecord', record, { refreshMs: clientsRefreshMs }).data
  // Keep the previous rows as blanks while the next record's clients are loading, so that the layout does not jump.
  const [lastClients, setLastClients] = useState(clients)
  if (clients !== undefined && clients !== lastClients) setLastClients(clients)
  const lastClientRows = lastClients === undefined ? [] : clientFacts(lastClients, detail, connection)
  const clientRows = clients === undefined ? lastClientRows.map(({ name }) => ({ name, value: '' })) : lastClientRows
  return (
    <div className={styles.facts} role="group" aria-label={texts.facts.name} tabIndex={0}>
      <FactsList facts={[...recordFacts(detail, timeZone, connection), ...clientRows]} />
    </div>
  )
}

/** Lists names and values, one pair per line. A value may have a tooltip, a link to a page, and a button that resets a group's offset. */
export const FactsList = ({ facts }: { readonly facts: readonly Fact[] }) => (
  <Facts
    facts={facts.map(fact => [
      fact.name,
      <span key={fact.name} className={fact.reset === undefined ? fact.tone : styles.withReset} title={fact.hint}>
        {fact.route === undefined ? (
          // Next to a button, the value is truncated (`cut`), and its tooltip has the full text.
          <span className={fact.reset && 'cut'} title={fact.reset && fact.value}>
            {fact.value}
          </span>
        ) : (
          <PageLink route={fact.route}>{fact.value}</PageLink>
        )}
        {fact.reset !== undefined && <RecordResetButton {...fact.reset} tone="quiet" className={styles.reset} isShort />}
      </span>,
    ])}
  />
)
