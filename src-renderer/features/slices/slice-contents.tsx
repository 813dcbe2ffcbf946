import { Fragment, type ReactNode } from 'react'
import { formatBytes, formatCount } from '../../../src-main/shared/text/numbers.ts'
import type { SliceReport, SliceSummary } from '../../../src-main/contract/views/slices.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import type { Route } from '../../navigation/pages.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { formatTime } from '../../widgets/display/time.ts'
import { shortField } from '../../common/masking/anonymize.ts'
import { MaskReportView } from '../../common/masking/kept-fields.tsx'
import styles from './slices.module.css'
import { texts } from './texts.ts'

const words = texts.contents
const itemsMax = 50

interface ContentsProps {
  readonly summary: SliceSummary
  readonly file?: SliceReport['bundle']
  readonly notes?: readonly string[]
  /** The connection that the slice was imported into, for links to its topics and groups. */
  readonly importedInto?: string | undefined
}

/** Summarizes what a slice contains and what was left out. The texts may come from an untrusted bundle. */
export function Contents({ summary, file, notes = [], importedInto: connection }: ContentsProps) {
  const zone = useTimeZone()
  const linked = (name: string, route: (connection: string) => Route) =>
    connection === undefined ? name : <PageLink route={route(connection)}>{name}</PageLink>
  // The reports have the same order as the topics, which an import may have renamed.
  const reports = new Map(summary.topics.map((it, at) => [it.name, summary.masking?.slice(at, at + 1) ?? []]))
  const topics = list(summary.topics, ({ name: topic, records, partitions }) => (
    <>
      {linked(topic, connection => ({ kind: 'topic', connection, topic, view: 'messages' }))}{' '}
      <span className="muted">{words.topic(records, partitions)}</span>
      {reports.get(topic)?.map(report => (
        <MaskReportView key={report.topic} report={report} />
      ))}
    </>
  ))
  const facts: [string, ReactNode][] = [
    [words.file, file && `${file.path} (${formatBytes(file.sizeBytes)})`],
    [words.source, `${summary.source}, ${formatTime(summary.takenAtMs, zone).slice(0, 16)}`],
    [words.topics, topics ?? words.none],
    [
      words.groups,
      list(summary.groups, ({ name: group }) => linked(group, connection => ({ kind: 'group', connection, group }))),
    ],
    [words.schemas, summary.schemas > 0 && formatCount(summary.schemas)],
    [words.masked, summary.masking === undefined && (summary.masked.slice(0, 1_000).map(shortField).join(', ') || words.nothing)],
    [words.leftOut, list(summary.leftOut, it => <span className="warn">{words.because(it.records, it.reason)}</span>)],
    [words.notes, list(notes, note => note)],
  ]
  return (
    <dl className={styles.contents}>
      {facts.map(
        ([name, value]) =>
          Boolean(value) && (
            <Fragment key={name}>
              <dt className="muted">{name}</dt>
              <dd>{value}</dd>
            </Fragment>
          ),
      )}
    </dl>
  )
}

const list = <T,>(items: readonly T[], show: (item: T) => ReactNode): ReactNode =>
  items.length === 0 ? undefined : (
    <ul>
      {items.slice(0, itemsMax).map((item, at) => (
        // oxlint-disable-next-line react/no-array-index-key -- the list never changes, and may contain duplicates
        <li key={at}>{show(item)}</li>
      ))}
      {items.length > itemsMax && <li className="muted">{words.more(items.length - itemsMax)}</li>}
    </ul>
  )
