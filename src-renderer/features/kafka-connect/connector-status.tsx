import { Copy } from 'lucide-react'
import * as z from 'zod/mini'
import type { ConnectorConfig, ConnectorDetail } from '../../../src-main/contract/views/connect.ts'
import { buildDeadLetterConfig } from './connector-config.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import type { Sentence } from '../../common/monitoring/sentence.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { CodeBlock } from '../../widgets/display/code-block.tsx'
import styles from './connect.module.css'
import type { ConnectorActions } from './connector-actions.tsx'
import { extractCauses, isRecordError } from './connector-state.ts'
import { texts } from './texts.ts'
import type { WorkersKafkaCluster } from './use-workers-kafka-cluster.ts'
import { useStuckSink, type StuckSink } from './use-stuck-sink.ts'
import { savedField, useTabState } from '../../tab-state/tab-state.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'
import { toInspectorRoute } from '../../navigation/record-route.ts'

const expandedField = savedField('connector.showsWholeTrace', z.boolean(), false)

const words = texts.trouble

type Trace = ConnectorDetail['traces'][number]

interface StatusProps {
  readonly connection: string
  /** The headline. */
  readonly sentence: Sentence
  /** The connector that the headline refers to. */
  readonly detail: ConnectorDetail | undefined
  /** The failure to explain: a stack trace (`trace.trace`), and the task that it is from. */
  readonly trace: Trace | undefined
  /** The Kafka cluster that the Connect workers use. `isSame` says whether it is the cluster of `connection`. */
  readonly kafka: WorkersKafkaCluster
  readonly actions: ConnectorActions
}

/** Shows the status headline. After a failure, it also shows the record, the worker's error and possible fixes. */
export function ConnectorStatus({ detail, trace, ...props }: StatusProps) {
  if (detail !== undefined && trace !== undefined)
    return <FailureNote key={detail.name} {...props} detail={detail} trace={trace} />
  return (
    <div className={styles.situation}>
      <Headline {...props.sentence} />
    </div>
  )
}

/**
 * A restart is always offered. If a sink has failed to convert a record, the other advice depends on the `extent` of the failure:
 * - `some`: other records are readable, so skipping the bad ones is advised.
 * - `every` or `settings`: skipping could drop all records, so it is not offered. Checking the settings is advised.
 * - `unknown`: checking the settings is advised, and skipping is offered too.
 */
function FailureNote(props: StatusProps & { readonly detail: ConnectorDetail; readonly trace: Trace }) {
  const { connection, sentence, detail, trace, kafka, actions } = props
  const { name: connector } = detail
  const failedOnRecord = isRecordError(trace.trace)
  // The sink's topic is searched for the failing record, but only if it is on the connected cluster. Null turns the search off.
  const connectionToSearch = kafka.isSame === true && failedOnRecord ? connection : null
  // `suggestedConfig` is set if the converter expects JSON with a schema, and would make it read plain JSON instead.
  const { record, extent, suggestedConfig } = useStuckSink(connectionToSearch, detail, trace.trace)
  const advisesSkipping = failedOnRecord && extent === 'some'
  const offersSkipping = advisesSkipping || (failedOnRecord && extent === 'unknown')
  const advisesSettings = failedOnRecord && extent !== 'some'
  const settingsLabel = suggestedConfig ? words.plainJson : words.checkSettings
  const skippingConfig = buildDeadLetterConfig(connector, detail.config, kafka.brokers)
  // The button opens the connector's settings, with `preset` already applied.
  const renderEditButton = (label: string, preset: ConnectorConfig, { isAdvised }: { readonly isAdvised: boolean }) => (
    <Button
      {...(isAdvised ? { tone: 'primary' } : {})}
      disabledReason={actions.readOnly}
      onClick={() => actions.openDialog({ kind: 'edit', connector, preset })}
    >
      {label}
    </Button>
  )
  return (
    <section className={styles.situation} aria-label={words.label}>
      <div className={styles.lead}>
        <Headline {...sentence} />
        <div className={styles.row}>
          <Button disabledReason={actions.readOnly} onClick={() => actions.control(connector, 'restart-failed')}>
            {texts.actions['restart-failed']}
          </Button>
          {offersSkipping && renderEditButton(words.skip, skippingConfig, { isAdvised: advisesSkipping })}
          {advisesSettings && renderEditButton(settingsLabel, suggestedConfig ?? {}, { isAdvised: true })}
        </div>
      </div>
      <div className={styles.columns}>
        <div className={styles.evidence}>
          {record !== undefined && <StuckRecord connection={connection} record={record} />}
          <StackTrace {...trace} />
        </div>
        {advisesSkipping && <SkippingAdvice connection={connection} connector={connector} preset={skippingConfig} />}
        {advisesSettings && <ConfigAdvice reason={words.extents[extent]} suggestedConfig={suggestedConfig} />}
      </div>
    </section>
  )
}

function StuckRecord({ connection, record }: { readonly connection: string; readonly record: NonNullable<StuckSink['record']> }) {
  const { topic, part, row } = record
  const { partition, offset } = row
  return (
    <div className={styles.record}>
      <div className={styles.row}>
        <code>{formatSeekPosition({ topic, partition, offset })}</code>
        <span className="muted grow">{words.stuckAt(part)}</span>
        <span className="accent">
          <PageLink route={toInspectorRoute(connection, { topic, partition, offset })}>{words.openRecord}</PageLink>
        </span>
      </div>
      <code className="cut">{row[part]?.text}</code>
    </div>
  )
}

/** Until it is expanded, this shows only the chain of causes, and emphasizes the last one. */
function StackTrace({ task, trace }: Trace) {
  const [isExpanded, setExpanded] = useTabState(expandedField)
  const causes = extractCauses(trace)
  return (
    <div>
      <div className={styles.row}>
        <h3 className="grow">{words.said}</h3>
        <Button tone="quiet" onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? words.causesOnly : words.allLines(trace.trimEnd().split('\n').length)}
        </Button>
        <IconButton label={words.copy} onClick={() => void copyText(trace)}>
          <Copy aria-hidden />
        </IconButton>
      </div>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls, so the keyboard must reach it */}
      <pre className={styles.trace} tabIndex={0} role="group" aria-label={words.saidAbout(task)}>
        {isExpanded ? trace : causes.slice(0, -1).map(line => `${line}\n`)}
        {!isExpanded && <strong>{causes.at(-1)}</strong>}
      </pre>
    </div>
  )
}

/** Explains the two ways to skip: sending all bad records to a dead-letter topic, or moving the offset past this one. */
function SkippingAdvice({
  connection,
  connector,
  preset,
}: {
  readonly connection: string
  readonly connector: string
  readonly preset: ConnectorConfig
}) {
  // The first two settings are the essential ones: `errors.tolerance` and the name of the dead-letter topic.
  const mainSettings = toPropertyLines(preset).slice(0, 2)
  return (
    <div className={styles.ways}>
      <h3>{words.skipTitle}</h3>
      <p className="muted">{words.skipDetail}</p>
      <CodeBlock label={words.skipSettings} language="properties" code={mainSettings.join('\n')} />
      <h3>{words.moveTitle}</h3>
      <p className="muted">
        {words.moveDetail}{' '}
        <span className="accent">
          <PageLink route={{ kind: 'connector', connection, connector, view: 'offsets' }}>{words.offsets}</PageLink>
        </span>
      </p>
    </div>
  )
}

const toPropertyLines = (settings: ConnectorConfig): string[] =>
  Object.entries(settings).map(([name, value]) => `${name}=${value}`)

const ConfigAdvice = ({
  reason,
  suggestedConfig,
}: {
  readonly reason: string
  readonly suggestedConfig: ConnectorConfig | undefined
}) => (
  <div className={styles.ways}>
    <h3>{words.settingsTitle}</h3>
    <p className="muted">{reason}</p>
    {suggestedConfig !== undefined && (
      <CodeBlock label={words.plainJsonSettings} language="properties" code={toPropertyLines(suggestedConfig).join('\n')} />
    )}
  </div>
)
