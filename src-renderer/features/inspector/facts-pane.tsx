import { memo, useState } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { RecordResetButton } from '../../common/records/record-reset.tsx'
import { clientFacts, recordFacts, type Fact } from './record-facts.ts'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import { Facts } from '../../widgets/layout/layout.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import { PageLink } from '../../navigation/page-link.tsx'

const clientsRefreshMs = 2_000

/** Summarizes a record below its content: its position, time and size, who produced it, and which groups have committed it. */
export const FactsPane = memo(function FactsPane({
  detail,
  connection,
}: {
  readonly detail: RecordDetail
  readonly connection: string
}) {
  const timeZone = useTimeZone()
  const nowMs = useNow(1_000)
  const { topic, partition, offset, batch } = detail
  const record = { connection, topic, partition, offset, leaderEpoch: batch.leaderEpoch }
  const clients = useCall('applications.ofRecord', record, { refreshMs: clientsRefreshMs }).data
  const isLoading = clients === undefined
  // While the next record's clients are loading, the previous record's rows stay with empty values, so that the layout does not jump.
  const [lastClients, setLastClients] = useState(clients)
  if (!isLoading && clients !== lastClients) setLastClients(clients)
  const lastClientRows = lastClients === undefined ? [] : clientFacts(lastClients, detail, connection)
  const clientRows = isLoading ? lastClientRows.map(({ name }) => ({ name, value: '' })) : lastClientRows
  return (
    <div className={styles.facts} role="group" aria-label={texts.facts.name} tabIndex={0}>
      <FactsList facts={[...recordFacts(detail, timeZone, connection, nowMs), ...clientRows]} />
    </div>
  )
})

/** Lists facts, one per line. A fact is a name with a value, such as the size of a record. */
export const FactsList = ({ facts }: { readonly facts: readonly Fact[] }) => (
  <Facts facts={facts.map(fact => [fact.name, <FactValue key={fact.name} fact={fact} />])} />
)

/** A value may have a colour (`tone`), a tooltip (`hint`), a link to a page (`route`), and a button that resets a group's offset. */
function FactValue({ fact }: { readonly fact: Fact }) {
  const { value, tone, hint, route, reset } = fact
  if (fact.isOneLine)
    return (
      <span className={styles.oneLine} title={hint}>
        <bdi>{value}</bdi>
      </span>
    )
  const hasResetButton = reset !== undefined
  // Next to the button, the class `cut` truncates the text, and a tooltip has all of it.
  const text = (
    <span className={hasResetButton ? 'cut' : undefined} title={hasResetButton ? value : undefined}>
      {value}
    </span>
  )
  return (
    <span className={hasResetButton ? styles.withReset : tone} title={hint}>
      {route === undefined ? text : <PageLink route={route}>{value}</PageLink>}
      {hasResetButton && <RecordResetButton {...reset} tone="quiet" className={styles.reset} isShort />}
    </span>
  )
}
