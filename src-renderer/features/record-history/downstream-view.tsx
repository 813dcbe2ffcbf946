import { useState } from 'react'
import { findTraceId } from '../../../src-main/shared/fields/trace-headers.ts'
import type { Downstream } from '../../../src-main/contract/views/downstream.ts'
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useCall } from '../../bridge/use-call.ts'
import { collectFields } from '../../common/query-box/known-fields.ts'
import { positionName } from '../../common/topics/partition-name.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { historyRoute } from '../../navigation/record-history.ts'
import { Chip, Status } from '../../widgets/display/marks.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import styles from './history.module.css'
import { texts } from './texts.ts'

const words = texts.downstream
const tones = { found: 'good', missing: 'warn', pending: 'info', unknown: 'muted' } as const
/** No field has this name, because a query would have to quote it. */
const traceId = 'trace ID'

interface DownstreamProps {
  readonly connection: string
  readonly record: PartitionPosition
  readonly row: RecordRow
}

/** Shows where the record's trace id, key or a chosen field appears in the topics that its consumers produce to. */
export function DownstreamView({ connection, record, row }: DownstreamProps) {
  const first = findTraceId(row) === undefined ? ['key'] : [traceId, 'key']
  const [link, setLink] = useState(first[0] ?? 'key')
  const [isSettled, setSettled] = useState(true)
  const input = { connection, ...record, ...(link === traceId ? {} : { link }) }
  const state = useCall('trace.downstream', input, isSettled ? {} : { refreshMs: 5_000 })
  // A producer may still be sending the output of a record that its group has just committed.
  const mayChange = state.data?.hops.some(it => it.outcome === 'pending' || it.outcome === 'missing')
  if (isSettled === (mayChange === true)) setSettled(!isSettled)
  const listLinks = () => {
    const fields = [...collectFields([row])].flatMap(([name, { counts }]) =>
      counts.size > 0 && name !== 'partition' ? name : [],
    )
    return [...new Set([...first, ...fields])].map(value => ({ value, label: value }))
  }
  return (
    <section aria-label={words.title}>
      <div className={styles.line}>
        <h3>{words.title}</h3>
        <SearchSelect
          label={words.link(link)}
          value={link}
          shown={words.by(link)}
          options={listLinks}
          typedOption={value => ({ value, label: value })}
          onChange={setLink}
          placeholder={words.findField}
          nothing={words.noField}
        />
      </div>
      <Loaded state={state} lines={2}>
        {downstream => <Hops connection={connection} row={row} downstream={downstream} />}
      </Loaded>
    </section>
  )
}

function Hops({ connection, row, downstream }: Omit<DownstreamProps, 'record'> & { readonly downstream: Downstream }) {
  const { link, hops, summary, tone } = downstream
  const known = hops.filter(hop => hop.topic !== null)
  const unknown = [...new Set(hops.filter(hop => hop.topic === null).map(hop => hop.consumer))]
  const where = link?.field === null ? 'headers' : link?.field === 'key' ? 'key' : 'any'
  const aroundMs = row.timestampMs < 0 ? null : row.timestampMs
  return (
    <>
      <p className={tone === 'warn' ? 'warn' : undefined}>{summary}</p>
      <ol className={styles.hops}>
        {known.map(({ from, consumer, topic, outcome, text, rows }) => (
          <li key={`${from} ${consumer} ${topic}`}>
            <Status tone={tones[outcome]}>
              <b>{`${from} → ${consumer} → ${topic}`}</b>
            </Status>
            <div className="muted">{text}</div>
            {rows.map(({ partition, offset, transaction }) => {
              const match = { topic: topic ?? '', partition, offset }
              return (
                <div key={positionName(match)}>
                  <PageLink route={historyRoute(connection, match)}>{positionName(match)}</PageLink>{' '}
                  {transaction !== null && <Chip>{texts.transaction[transaction]}</Chip>}
                </div>
              )
            })}
          </li>
        ))}
      </ol>
      {known.length > 0 && unknown.length > 0 && <p className="muted">{words.unknownOutputs(unknown)}</p>}
      {link !== null && (
        <PageLink title={link.value} route={{ kind: 'trace', connection, search: { text: link.value, in: where, aroundMs } }}>
          {words.searchAll(link.value)}
        </PageLink>
      )}
    </>
  )
}
