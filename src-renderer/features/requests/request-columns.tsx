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

const failureOf = ({ closedFor, error }: RecordedRequestView): string | null =>
  error ?? (closedFor === null ? null : texts.requests.closed)
const sizeOf = ({ requestBytes, responseBytes }: RecordedRequestView): number | null =>
  requestBytes === null || responseBytes === null ? null : requestBytes + responseBytes

function About({ request }: { readonly request: RecordedRequestView }) {
  const failure = failureOf(request)
  if (failure === null) return request.about
  return (
    <span className={styles.about} data-failed={request.routine === null}>
      <span className="cut">{request.about}</span> <b>{failure}</b>
    </span>
  )
}

/** The bar has a logarithmic scale and is full at one second. */
function Latency({ request: { api, tookMs, workMs } }: { readonly request: RecordedRequestView }) {
  const share = Math.min(1, Math.log10(1 + tookMs * 10) / 4)
  return (
    <span className={styles.took}>
      <span aria-hidden>
        <span style={{ width: `${share * 100}%` }}>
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

export function requestColumns(timeZone: string, showsClientColumn: boolean): Column<RecordedRequestView>[] {
  const number = { mono: true, align: 'end', isUnfiltered: true } as const
  const client = {
    id: 'client',
    title: titles.client,
    widthPx: 140,
    mono: true,
    spare: 1,
    value: (it: RecordedRequestView) => it.clientId,
  }
  return [
    { ...timeColumn<RecordedRequestView>(timeZone), widthPx: 124, isUnfiltered: true },
    ...(showsClientColumn ? [client] : []),
    { id: 'api', title: titles.api, widthPx: 130, mono: true, value: it => it.api },
    {
      id: 'about',
      title: titles.about,
      widthPx: 190,
      grows: true,
      mono: true,
      value: it => `${it.about} ${failureOf(it) ?? ''}`.trim(),
      render: it => <About request={it} />,
    },
    {
      ...number,
      id: 'size',
      title: titles.size,
      hint: texts.requests.sizeHint,
      widthPx: 80,
      spare: 0,
      value: sizeOf,
      render: it => formatBytes(sizeOf(it)),
    },
    {
      ...number,
      id: 'took',
      title: titles.took,
      widthPx: 132,
      spare: 4,
      value: it => it.tookMs,
      render: it => <Latency request={it} />,
    },
  ]
}
