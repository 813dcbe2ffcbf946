// The columns of the table that lists the requests that clients have sent to the brokers.
import type { RecordedRequestView } from '../../../src-main/contract/views/requests.ts'
import { formatBytes, formatDuration } from '../../../src-main/shared/text/numbers.ts'
import type { Column } from '../../widgets/table/column.ts'
import { timeColumn } from '../../widgets/table/time-column.tsx'
import { texts } from './texts.ts'
import styles from './requests.module.css'

const titles = texts.requests.columns

/** Uses one decimal for short durations, because most requests take less than a millisecond. */
export function formatLatency(ms: number): string {
  if (ms < 0.1) return '<0.1 ms'
  return ms < 100 ? `${ms.toFixed(1)} ms` : formatDuration(Math.round(ms))
}

/** Returns the error, or a note if the broker closed the connection instead of responding. */
const describeFailure = ({ closedFor: closeReason, error }: RecordedRequestView): string | null =>
  error ?? (closeReason === null ? null : texts.requests.closed)
const sumBytes = ({ requestBytes, responseBytes }: RecordedRequestView): number | null =>
  requestBytes === null || responseBytes === null ? null : requestBytes + responseBytes

/** Shows the request's one-line summary, and its failure. An error that is `routine`, as during a rebalance, is not highlighted. */
function RequestSummary({ request }: { readonly request: RecordedRequestView }) {
  const failure = describeFailure(request)
  if (failure === null) return request.about
  return (
    <span className={styles.about} data-failed={request.routine === null}>
      <span className="cut">{request.about}</span> <b>{failure}</b>
    </span>
  )
}

/**
 * Shows the latency with a bar, which has a logarithmic scale and is full at one second. Its first part is the time that the broker
 * worked (`workMs`), and the second the time that it then waited, for example for new records.
 */
function Latency({ request: { api, tookMs, workMs } }: { readonly request: RecordedRequestView }) {
  const barFraction = Math.min(1, Math.log10(1 + tookMs * 10) / 4)
  return (
    <span className={styles.took}>
      <span aria-hidden>
        <span style={{ width: `${barFraction * 100}%` }}>
          <i style={{ flexGrow: workMs * 1_000 }} />
          {tookMs > workMs && (
            <i
              data-waits={api === 'Fetch' || api === 'ShareFetch' ? 'records' : ''}
              style={{ flexGrow: (tookMs - workMs) * 1_000 }}
            />
          )}
        </span>
      </span>
      {formatLatency(tookMs)}
    </span>
  )
}

/** A narrow table drops the columns that have a `spare` number, lowest first. */
export function requestColumns(timeZone: string, showsClientColumn: boolean): Column<RecordedRequestView>[] {
  const numberColumn = { mono: true, align: 'end', isUnfiltered: true } as const
  const clientColumn = {
    id: 'client',
    title: titles.client,
    widthPx: 140,
    mono: true,
    spare: 1,
    value: (it: RecordedRequestView) => it.clientId,
  }
  return [
    { ...timeColumn<RecordedRequestView>(timeZone), widthPx: 124, isUnfiltered: true },
    ...(showsClientColumn ? [clientColumn] : []),
    { id: 'api', title: titles.api, widthPx: 130, mono: true, value: it => it.api },
    {
      id: 'about',
      title: titles.about,
      widthPx: 190,
      grows: true,
      mono: true,
      value: it => `${it.about} ${describeFailure(it) ?? ''}`.trim(),
      render: it => <RequestSummary request={it} />,
    },
    {
      ...numberColumn,
      id: 'size',
      title: titles.size,
      hint: texts.requests.sizeHint,
      widthPx: 80,
      spare: 0,
      value: sumBytes,
      render: it => formatBytes(sumBytes(it)),
    },
    {
      ...numberColumn,
      id: 'took',
      title: titles.took,
      widthPx: 132,
      spare: 4,
      value: it => it.tookMs,
      render: it => <Latency request={it} />,
    },
  ]
}
