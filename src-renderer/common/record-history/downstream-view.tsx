// Follows a record into the topics that its consumers produce to, by searching them for its trace id, its key or a chosen field.
// The result is a list of hops such as `orders → billing → invoices`, each of which says whether the output topic has a match.
import { useState } from 'react'
import * as z from 'zod/mini'
import { findTraceId } from '../../../src-main/shared/fields/trace-headers.ts'
import type { Downstream } from '../../../src-main/contract/views/downstream.ts'
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useCall } from '../../bridge/use-call.ts'
import { collectFields } from '../query-box/known-fields.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { historyRoute } from '../../navigation/record-route.ts'
import { Chip, Status } from '../../widgets/display/marks.tsx'
import { toOption } from '../../widgets/controls/search-options.ts'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { savedField, useTabState } from '../../tab-state/tab-state.ts'
import styles from './history.module.css'
import { texts } from './texts.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { findInAllTopicsLabel, searchAllTopics, toValueQuery } from '../records/find-in-all-topics.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'
import { PositionLink } from '../../navigation/position-link.tsx'

const matchByField = savedField('history.matchBy', z.optional(z.string()), undefined)

const labels = texts.downstream
const tonesByOutcome = { found: 'good', missing: 'warn', pending: 'info', unknown: 'muted' } as const
/** The dropdown option that matches by trace id. No field option can equal it, because a field name with a space would be quoted. */
const traceIdOption = 'trace ID'
const refreshMs = 5_000

interface DownstreamProps {
  readonly connection: string
  readonly record: PartitionPosition
  readonly row: RecordRow
}

/** Shows where the record's trace id, key or a chosen field appears in the topics that its consumers produce to. */
export function DownstreamView({ connection, record, row }: DownstreamProps) {
  const defaultOptions = findTraceId(row) === undefined ? ['key'] : [traceIdOption, 'key']
  const [matchBy = defaultOptions[0] ?? 'key', setMatchBy] = useTabState(matchByField, formatSeekPosition(record))
  const [isPolling, setPolling] = useState(false)
  // `link` names the field to match by. Without it, the call matches by trace id.
  const input = { connection, ...record, ...(matchBy === traceIdOption ? {} : { link: matchBy }) }
  const state = useCall('trace.downstream', input, isPolling ? { refreshMs } : {})
  // Keep polling while an output is pending or missing. Even a missing one may still arrive:
  // an application can commit a record before its producer has sent the output.
  const mayChange = state.data?.hops.some(hop => hop.outcome === 'pending' || hop.outcome === 'missing') ?? false
  if (isPolling !== mayChange) setPolling(mayChange)
  const listOptions = () => [...new Set([...defaultOptions, ...listIdentifyingFields(row)])].map(toOption)
  return (
    <section aria-label={labels.title}>
      <div className={styles.line}>
        <h3>{labels.title}</h3>
        <SearchSelect
          label={labels.link(matchBy)}
          value={matchBy}
          shown={labels.by(matchBy)}
          options={listOptions}
          typedOption={toOption}
          onChange={setMatchBy}
          placeholder={labels.findField}
          nothing={labels.noField}
        />
      </div>
      <Loaded state={state} lines={2}>
        {downstream => <Hops connection={connection} record={record} downstream={downstream} />}
      </Loaded>
    </section>
  )
}

/** Returns the fields whose value could identify the record in another topic. */
function listIdentifyingFields(row: RecordRow): string[] {
  const fields = [...collectFields([row])]
  // `counts` has an entry for each value of a field. It is empty for objects and arrays, which cannot be matched.
  return fields.filter(([name, { counts }]) => counts.size > 0 && name !== 'partition').map(([name]) => name)
}

function Hops({ connection, record, downstream }: Omit<DownstreamProps, 'row'> & { readonly downstream: Downstream }) {
  const { link: identifier, hops, summary, tone } = downstream
  // A hop's topic is null if the consumer is not known to produce to any.
  const hopsWithOutput = hops.filter(hop => hop.topic !== null)
  const consumersWithoutOutput = [...new Set(hops.filter(hop => hop.topic === null).map(hop => hop.consumer))]
  return (
    <>
      <p className={tone === 'warn' ? 'warn' : undefined}>{summary}</p>
      <ol className={styles.hops}>
        {hopsWithOutput.map(({ from, consumer, topic, outcome, text, rows }) => (
          <li key={`${from} ${consumer} ${topic}`}>
            <Status tone={tonesByOutcome[outcome]}>
              <b>{`${from} → ${consumer} → ${topic}`}</b>
            </Status>
            <div className="muted">{text}</div>
            {rows.map(({ partition, offset, transaction }) => {
              const match = { topic: topic ?? '', partition, offset }
              return (
                <div key={formatSeekPosition(match)} className={styles.match}>
                  <PositionLink connection={connection} position={match} />
                  <PageLink route={historyRoute(connection, match)} label={`History of ${formatSeekPosition(match)}`}>
                    History
                  </PageLink>
                  {transaction !== null && <Chip>{texts.transaction[transaction]}</Chip>}
                </div>
              )
            })}
          </li>
        ))}
      </ol>
      {hopsWithOutput.length > 0 && consumersWithoutOutput.length > 0 && (
        <p className="muted">{labels.unknownOutputs(consumersWithoutOutput)}</p>
      )}
      {identifier !== null && (
        <Button
          title={identifier.value}
          onClick={() => searchAllTopics({ connection, ...record }, toValueQuery(identifier.value))}
        >
          {findInAllTopicsLabel}
        </Button>
      )}
    </>
  )
}
